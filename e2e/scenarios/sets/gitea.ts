/** The stack of the guide "Upgrade an app", with a registry for its images and a user who keeps writing to it. */
import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import type { TestContext } from 'node:test';
import { parse } from 'yaml';
import { GITEA_USER } from '../../images/gitea.js';
import type { Registry } from '../../lab/registry.js';
import { pause, until } from '../../lab/run.js';
import { Curl, type Answer } from '../../routes/curl.js';
import type { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { printedIn } from '../printed.js';

export const GUIDE = 'app-upgrade.md';
export const SITE = 'http://git.example.com';
/** This path holds no requests, so it shows at once what the others show after a minute. */
export const UNHELD_PATH = '/api/healthz';
const LABELS = '/api/v1/orgs/team/labels';
const WRITE_INTERVAL_MS = 500;

export class GiteaStack {
  /** The names of the labels that Gitea has confirmed, oldest first. */
  readonly confirmed: string[] = [];
  readonly failures: Answer[] = [];
  readonly curl: Curl;
  readonly #cluster: Cluster;
  readonly #registry: Registry;
  readonly #write: ReturnType<typeof folder>;
  #project = '';

  constructor(t: TestContext, cluster: Cluster, registry: Registry) {
    this.#cluster = cluster;
    this.#registry = registry;
    this.#write = folder(t);
    this.curl = new Curl(cluster, 'h1', 'h1');
  }

  /** Writes the guide's file with this tag and further `keys` of the app, but with no certificate. */
  setTag(tag: string, keys: object = {}): void {
    const file = parse(printedIn(GUIDE, '## Before you begin', 'yaml')) as { services: { app: object } };
    const route = { host: new URL(SITE).host, port: 3000, tls: 'none' };
    const app = {
      ...file.services.app,
      ...keys,
      image: `${this.#registry.addr}/gitea/gitea:${tag}`,
      'x-route': [route, { ...route, path: UNHELD_PATH, hold: false }],
    };
    this.#project = dirname(this.#write('compose.yaml', JSON.stringify({ ...file, services: { app } })));
  }
  /** Returns the command that runs a line in the project's folder, with its errors in its output. */
  toArgv(line: string): string[] {
    return ['sh', '-ec', `exec 2>&1; cd ${this.#project}; ${line}`];
  }
  /** Returns the output of a line that must end with `code`, as it would be with the real registry. */
  async type(line: string, code = 0): Promise<string> {
    const result = await this.#cluster.lab.exec('h1', this.toArgv(line));
    assert.equal(result.code, code, result.stdout);
    return result.stdout.replaceAll(`${this.#registry.addr}/`, '');
  }

  async createOrganization(): Promise<void> {
    await this.curl.until(200, SITE + UNHELD_PATH);
    assert.equal((await this.#call('/api/v1/orgs', { username: 'team' })).status, 201);
  }
  async readVersion(): Promise<string> {
    return (JSON.parse((await this.#call('/api/v1/version')).body) as { version: string }).version;
  }
  /** Returns those of these labels that Gitea does not have. */
  async listMissing(names: readonly string[]): Promise<string[]> {
    assert.ok(names.length > 0);
    const labels = JSON.parse((await this.#call(`${LABELS}?limit=100000`)).body) as { name: string }[];
    return names.filter((name) => !labels.some((label) => label.name === name));
  }

  /** Runs `work` while the user writes. No request may fail. Returns the labels that were confirmed meanwhile. */
  async whileWriting(work: () => Promise<void>): Promise<string[]> {
    const first = this.confirmed.length;
    let isDone = false;
    const writing = (async (): Promise<void> => {
      for (let isLast = false; !isLast; await pause(WRITE_INTERVAL_MS)) {
        isLast = isDone;
        const name = `label-${this.confirmed.length + this.failures.length}`;
        const answer = await this.#call(LABELS, { name, color: '#00aabb' });
        if (answer.status === 201) this.confirmed.push(name);
        else this.failures.push(answer);
      }
    })();
    await work().finally(() => {
      isDone = true;
      return writing;
    });
    assert.deepEqual(this.failures, []);
    return this.confirmed.slice(first);
  }

  /** Waits until neither the swarm nor an engine has anything of the rehearsal's copy. */
  untilCopyIsGone(): Promise<void> {
    const { lab } = this.#cluster;
    const engineLists = 'docker volume ls; docker ps -a';
    const swarmLists = 'swarm stack ls; swarm service ls; swarm network ls; swarm volume ls';
    const list = (host: string) =>
      lab.must(host, ['sh', '-ec', engineLists + (host === 'h1' ? `; ${swarmLists}` : '')]);
    const isGone = async (): Promise<boolean> =>
      !(await Promise.all(lab.hosts.map(({ name }) => list(name)))).join().includes('rehearsal');
    return until('the copy is gone', isGone, { everyMs: 2000 });
  }

  #call(path: string, body?: object): Promise<Answer> {
    const login = ['--user', `${GITEA_USER.name}:${GITEA_USER.password}`];
    const data = body ? ['--header', 'content-type: application/json', '--data', JSON.stringify(body)] : [];
    return this.curl.get(SITE + path, ...login, ...data);
  }
}
