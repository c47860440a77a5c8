/**
 * A database with a standby on three managers. It runs on any host but h1, where commands go. Each host has a client,
 * which notes its confirmed rows in a file outside the cluster.
 */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { must } from '../../../lib/assert.js';
import { isPromoting } from '../../../model/volume/activity.js';
import { isStandbyInSync } from '../../../model/volume/standby.js';
import type { Volume } from '../../../proto/types.js';
import { postgresFolders, postgresImage, type PostgresVersion } from '../../images/postgres.js';
import { asSoonAs, until } from '../../lab/run.js';
import { Cluster } from '../cluster.js';
import { clusterWith, PostgresStack, psql } from '../data/postgres-stack.js';
import { folder } from '../folder.js';
import { hostOf } from '../probe.js';

export const HOSTS = ['h1', 'h2', 'h3'];
/** Only h1 has it, so both servers get their settings as a project file. */
const PROJECT = '/var/lib/shop';
const USER = 'shop';
const CONNECTION = 'host=db connect_timeout=2 tcp_user_timeout=2000 keepalives_idle=1 keepalives_interval=1';
/** psql prints a row only after its commit. */
const ORDER = 'INSERT INTO orders VALUES (gen_random_uuid()) RETURNING id, extract(epoch FROM now()) \\watch 0.1';
const CLIENT = `while sleep 0.2; do printf '%s\\n' '${ORDER}' | ${psql(USER).join(' ')} '${CONNECTION}' >>/ledger/$$HOST; done`;

export interface Roles {
  primary: string;
  standby: string;
}

export class Bank extends PostgresStack {
  readonly #version: PostgresVersion;
  readonly #ledger: string;
  readonly #givenUp = new Set<string>();

  private constructor(t: TestContext, cluster: Cluster, version: PostgresVersion) {
    super(t, cluster);
    this.#version = version;
    this.#ledger = dirname(folder(t)('h1'));
  }

  /** The database has rows before it gets its standby. Returns undefined if the test is skipped. */
  static async open(
    t: TestContext,
    version: PostgresVersion,
    up = () => Cluster.up(t, 3, 3, 3),
  ): Promise<Bank | undefined> {
    const cluster = await clusterWith(t, [postgresImage(version)], up);
    if (!cluster) return undefined;
    await cluster.agreed(HOSTS);
    const bank = new Bank(t, cluster, version);
    await bank.deploy({});
    await bank.sql('CREATE TABLE IF NOT EXISTS orders (id uuid)');
    await bank.confirms();
    await bank.deploy({ 'x-standby': true });
    return bank;
  }

  async deploy(
    volume: object,
    settings: string[] = [],
    target = postgresFolders(this.#version).volume,
    flags: string[] = [],
  ): Promise<void> {
    const image = `postgres:${this.#version}`;
    const update_config = { monitor: '1s' };
    const db = {
      image,
      environment: { POSTGRES_USER: USER, POSTGRES_PASSWORD: 'open' },
      command: ['postgres', '-c', 'config_file=/etc/postgresql.conf', ...settings],
      volumes: [`db:${target}`, './postgresql.conf:/etc/postgresql.conf:ro'],
      deploy: { placement: { constraints: ['node.hostname != h1'] }, update_config },
    };
    const client = {
      image,
      init: true,
      environment: { PGPASSWORD: 'open', HOST: '{{.Node.Hostname}}' },
      command: ['sh', '-c', CLIENT],
      stop_signal: 'SIGKILL',
      volumes: [`${this.#ledger}:/ledger`],
      deploy: { mode: 'global', update_config },
    };
    const file = this.write('shop.yml', JSON.stringify({ services: { db, client }, volumes: { db: volume } }));
    const config = this.write('postgresql.conf', "listen_addresses = '*'", 'max_connections = 40');
    await this.cluster.lab.must('h1', ['install', '-D', '-t', PROJECT, file, config]);
    await this.cluster.swarm(
      'stack',
      'deploy',
      '--resolve-image',
      'never',
      ...flags,
      '-c',
      `${PROJECT}/shop.yml`,
      'shop',
    );
  }

  /** Waits until the standby is in sync, and the clients of all hosts write. */
  async isProtected(): Promise<Roles> {
    for (const host of HOSTS) await this.confirms(host);
    await this.cluster.agreed(HOSTS);
    const volume = await this.until(
      'the standby is in sync',
      (volume) => isStandbyInSync(volume) && !isPromoting(volume),
    );
    return { primary: hostOf(this.cluster, volume), standby: hostOf(this.cluster, must(volume.standby, 'a standby')) };
  }

  /** Waits until the record meets the condition, also through elections. */
  async until(what: string, isMet: (volume: Volume) => boolean, everyMs = 200): Promise<Volume> {
    let volume: Volume | undefined;
    const look = async (): Promise<boolean> => {
      const [asked] = await Promise.allSettled([this.volume()]);
      volume = asked.status === 'fulfilled' ? asked.value : undefined;
      return volume !== undefined && isMet(volume);
    };
    await asSoonAs(what, look, { everyMs });
    return must(volume, 'the record');
  }
  async waitsFor(reason: RegExp): Promise<void> {
    await this.until(`it waits, since ${reason.source}`, ({ standby }) => reason.test(standby?.waits_for ?? ''));
  }

  /** Returns the confirmed rows, each with the time at which its statement began. */
  confirmed(hosts = readdirSync(this.#ledger)): { id: string; ms: number }[] {
    const text = hosts
      .map((host) => readFileSync(join(this.#ledger, host), { encoding: 'utf8', flag: 'a+' }))
      .join('\n');
    return [...text.matchAll(/^(\S{36})\|([\d.]+)$/gm)].map(([, id = '', time]) => ({ id, ms: Number(time) * 1000 }));
  }
  /** Waits until the host's client has more rows confirmed than one that may be on its way. */
  async confirms(host = 'h1'): Promise<void> {
    const before = this.confirmed([host]).length;
    await until(`the client on ${host} writes`, () => this.confirmed([host]).length > before + 2, { everyMs: 200 });
  }
  confirmedIds(): Set<string> {
    return new Set(this.confirmed().map(({ id }) => id));
  }
  /** The user accepts the loss of the rows that are confirmed by now, except these. */
  giveUpAllBut(kept: ReadonlySet<string>): void {
    for (const id of this.confirmedIds()) if (!kept.has(id)) this.#givenUp.add(id);
  }
  async hasAllRows(): Promise<void> {
    await this.confirms();
    const owed = [...this.confirmedIds()].filter((id) => !this.#givenUp.has(id));
    const stored = new Set((await this.sql('SELECT id FROM orders')).split('\n'));
    const lost = owed.filter((id) => !stored.has(id));
    assert.equal(lost.length, 0, `${lost.length} of ${owed.length} confirmed rows are lost, such as ${lost[0]}`);
  }

  /** Asks the engine. */
  async serves(host: string): Promise<boolean> {
    return (await this.cluster.containers(host, 'shop_db')).some(({ running }) => running);
  }

  /** Returns the output of `swarm status` as soon as it matches. */
  async statusSays(text: RegExp): Promise<string> {
    let status = '';
    const look = async () => text.test((status = (await this.cluster.trySwarm('status', '--no-trunc')).stdout));
    await until(`status says ${text.source}`, look, { everyMs: 1_000 }).catch((cause: unknown) => {
      throw new Error(`status does not say ${text.source}:\n${status}`, { cause });
    });
    return status;
  }

  /** Runs a statement as an app would, by the service's name, until it succeeds. */
  async sql(statement: string): Promise<string> {
    let output = '';
    await until(`the database answers "${statement}"`, async () => {
      const { id = 'none' } = (await this.cluster.containers('h1', 'shop_client')).find(({ running }) => running) ?? {};
      const { code, stdout } = await this.cluster.lab.exec('h1', [
        'docker',
        'exec',
        id,
        ...psql(USER, [statement]),
        CONNECTION,
      ]);
      output = stdout.trim();
      return code === 0;
    });
    return output;
  }

  async boot(host: string): Promise<void> {
    await this.cluster.lab.boot(host);
    await this.cluster.lab.startSwarmd(host);
  }
}
