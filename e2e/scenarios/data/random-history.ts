/** Things that happen to a database with `method: postgres`, each with what its user may expect afterwards. */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { must } from '../../../lib/assert.js';
import type { Random } from '../../../lib/random.js';
import { until } from '../../lab/run.js';
import { Ledger } from './ledger.js';
import type { Shop } from './postgres-shop.js';

const ROWS = 'SELECT n FROM ledger ORDER BY n';
const NEXT_SEGMENT = [`SELECT pg_logical_emit_message(true, 'filler', repeat('x', 50000))`, 'SELECT pg_switch_wal()'];

/** A running server ignores them. It refuses to start with more than one. */
const TARGETS = {
  recovery_target_time: '2020-01-01 00:00+00',
  recovery_target_xid: '4000000',
  recovery_target_name: 'long ago',
  recovery_target: 'immediate',
};
const SETTINGS = [
  'recovery_target_inclusive = off',
  `recovery_min_apply_delay = '1d'`,
  `recovery_end_command = 'exit 127'`,
  `recovery_target_action = 'shutdown'`,
  `timezone = 'Asia/Kolkata'`,
  'log_error_verbosity = verbose',
  'wal_compression = on',
];

interface Moment {
  at: string;
  rows: readonly number[];
  /** The database has ended unannounced soon after it, so the restorable span may not reach it. */
  mayBeUnconfirmed?: boolean;
}

const numbersIn = (output: string): number[] => output.split('\n').filter(Boolean).map(Number);

export class RandomHistory {
  restores = 0;
  readonly #shop: Shop;
  readonly #random: Random;
  readonly #ledger = new Ledger();
  /** Those that the backups promise, and the last ones of them, which are in the present chain. */
  #moments: Moment[] = [];
  #recent: Moment[] = [];
  #written = 0;

  constructor(shop: Shop, random: Random) {
    this.#shop = shop;
    this.#random = random;
  }

  async begin(): Promise<void> {
    await this.#shop.deploy({ backup: { keep: { last: 1 }, schedule: '0 0 29 2 *' }, isGated: true });
    await this.#shop.sql('CREATE TABLE ledger (n int)');
    await this.#shop.isProtected();
  }

  /** Adds a row, and sometimes deletes one or fills the segment. */
  async write({ mayFillSegment = true } = {}): Promise<void> {
    const row = ++this.#written;
    const deleted = this.#random.int(3) === 0 ? this.#pick([0, ...this.#ledger.rows]) : 0;
    const rows = [...this.#ledger.rows.filter((other) => other !== deleted), row];
    const change = `INSERT INTO ledger VALUES (${row}); DELETE FROM ledger WHERE n = ${deleted}`;
    const filler = mayFillSegment && this.#random.int(4) === 0 ? NEXT_SEGMENT : [];
    await this.#ledger.record(rows, () => this.#shop.sql(...filler, change));
    const moment = { at: new Date().toISOString(), rows };
    this.#moments.push(moment);
    this.#recent.push(moment);
  }

  /** Changes settings by SQL. They are in no WAL, so a base backup follows, which also lets `keep` expire the others. */
  async changeSettings(): Promise<void> {
    const [target, value] = this.#pick(Object.entries(TARGETS));
    await this.#shop.sql(
      ...Object.keys(TARGETS).map((name) => `ALTER SYSTEM RESET ${name}`),
      ...[`${target} = '${value}'`, this.#pick(SETTINGS)].map((setting) => `ALTER SYSTEM SET ${setting}`),
      'SELECT pg_reload_conf()',
    );
    await this.#shop.cluster.swarm('volume', 'backup', 'shop_db');
    this.#moments = [];
    await this.write();
    await this.copyLatest();
  }

  copyLatest(): Promise<void> {
    return this.#copy(undefined);
  }
  copyMoment(): Promise<void> {
    return this.#copy(this.#pick(this.#moments));
  }

  /** Goes back, and then tries the moment that it has abandoned. */
  async goBack(): Promise<void> {
    const abandoned = this.#moments.at(-1);
    await this.#restoreInPlace(this.#pick(this.#moments));
    await this.#shop.isProtected();
    await this.#copy(abandoned);
  }

  /** The host is lost before the base backup that follows a restore. */
  async goBackAndLoseHost(): Promise<void> {
    const moment = this.#pick(this.#moments);
    await this.write();
    const gate = this.#shop.holdBaseBackups();
    await this.#restoreInPlace(moment);
    assert.match((await this.#shop.cluster.trySwarm('status')).stdout, /new commits .*cannot be restored/);
    await this.#replaceHost(() => rmSync(gate));
  }

  /**
   * All of it happens between two reconciliations of the archive. A restore flushes before it asks, and the user
   * declines.
   */
  async flushAndLoseHost(): Promise<void> {
    const shop = this.#shop;
    await shop.isStored();
    const { stderr } = await shop.cluster.trySwarm('volume', 'restore', '--at', new Date().toISOString(), 'shop_db');
    assert.match(stderr, /nothing was restored/);
    await this.write({ mayFillSegment: false });
    await this.loseHost();
  }

  async loseHost(): Promise<void> {
    await this.#endUnannounced();
    await this.#replaceHost();
  }

  /** Nobody tells the cluster. `overtakes`: the database has written past its old position before anybody looks. */
  async putSnapshotBack(overtakes: boolean): Promise<void> {
    const shop = this.#shop;
    const { rows } = this.#ledger;
    const putBack = await shop.snapshotDisk();
    await this.write();
    if (overtakes) await shop.sql(...NEXT_SEGMENT);
    await this.write();
    await this.#endUnannounced();
    await shop.cluster.swarm('service', 'stop', 'shop_db');
    await this.#ledger.record(rows, putBack);
    if (overtakes)
      await shop.sqlOn(await shop.hostOf(), 'shop_db', ...Array.from({ length: 4 }, () => NEXT_SEGMENT).flat());
    await shop.cluster.swarm('service', 'start', '--detach', 'shop_db');
    await shop.isProtected();
    await this.write();
    await this.copyLatest();
  }

  /** A crash is no other history: it needs no base backup. */
  async crash(): Promise<void> {
    const shop = this.#shop;
    const backups = () => shop.cluster.swarm('volume', 'backups', '--format', '{{.ID}}', 'shop_db');
    const before = await backups();
    const { host, container } = await shop.server();
    await shop.cluster.lab.must(host, ['docker', 'kill', container]);
    await shop.isProtected();
    assert.equal(await backups(), before);
  }

  async #endUnannounced(): Promise<void> {
    await this.#shop.isReceived();
    for (const moment of this.#recent.splice(0)) moment.mayBeUnconfirmed = true;
  }

  async #replaceHost(meanwhile?: () => void): Promise<void> {
    const shop = this.#shop;
    const { cluster } = shop;
    const lost = await shop.hostOf();
    await cluster.lab.powerOff(lost);
    await shop.isDown(lost);
    await until('no backup runs', async () => !(await shop.volume()).operation);
    meanwhile?.();
    this.#check(await shop.restore('--yes', 'shop_db'), await shop.sql(ROWS), this.#ledger.rows);
    await cluster.lab.boot(lost);
    await cluster.lab.startSwarmd(lost);
    await cluster.until(`${lost} is back`, () => cluster.node(lost).status.state === 'ready');
    await shop.isProtected();
    await cluster.swarm('volume', 'use', 'shop_db', await shop.hostOf());
  }

  async #restoreInPlace(moment: Moment): Promise<void> {
    const said = await this.#ledger.record(moment.rows, () => this.#restore(moment, '--yes', 'shop_db'));
    this.#check(said, await this.#shop.sql(ROWS), moment.rows);
    this.#recent = [];
  }

  async #copy(moment: Moment | undefined): Promise<void> {
    const shop = this.#shop;
    const name = `copy${this.restores}`;
    const said = await this.#restore(moment, '--from', 'shop_db', name);
    const host = await shop.hostOf(name);
    this.#check(said, await shop.sqlOn(host, name, ROWS), moment?.rows ?? this.#ledger.rows);
    await shop.cluster.swarm('volume', 'rm', '--force', `${host}:${name}`);
  }

  #restore(moment: Moment | undefined, ...args: string[]): Promise<string> {
    const flags = moment ? ['--at', moment.at, ...(moment.mayBeUnconfirmed ? ['--allow-partial'] : [])] : [];
    return this.#shop.restore(...flags, ...args);
  }

  #check(said: string, found: string, expected: readonly number[]): void {
    this.#ledger.checkNamedMoment(said, numbersIn(found));
    assert.deepEqual(numbersIn(found), expected, said);
    this.restores++;
  }

  #pick<Item>(items: readonly Item[]): Item {
    return must(items[this.#random.int(items.length)], 'an item');
  }
}
