/** Gives commands, and knows which loss each of them accepts. */
import { recordCopy } from '../../../cli/commands/volume/copy-records.js';
import type { VolumeOnNode } from '../../../cli/containers/volume.js';
import { renderStatus } from '../../../cli/render/status.js';
import { parseTime } from '../../../lib/clock.js';
import { rule } from '../../context.js';
import { contentOf, type Content } from '../host/disk.js';
import type { Host } from '../host/host.js';
import type { Consent } from './consents.js';
import type { Site } from './site.js';
import { DB, STACK, stackFile, type Setup } from './stack.js';
import { Terminal, type Result } from './terminal.js';

/** How a restore names its loss: the data has all that was confirmed before this time. */
const RESTORED_UNTIL = /restored on \S+ from .*?(?:up to|of) (\d{4}-\S+Z)/;

export class User {
  /** The commands that have succeeded, by their names. */
  readonly counts: Record<string, number> = {};
  readonly terminal: Terminal;
  readonly #site: Site;
  #release = 1;

  constructor(site: Site) {
    this.#site = site;
    this.terminal = new Terminal(site.cluster, site.around);
  }

  count(name: string): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }

  /** `line`: without "swarm". */
  async run(line: string): Promise<Result> {
    const result = await this.#withItsLoss(line);
    const flags = line.match(/--(at|empty|stale|standby|test)\b/g) ?? [];
    if (result.answer === 'done') this.count([...line.split(' ', 2), ...flags].join(' '));
    return result;
  }
  /** A new release restarts the tasks. */
  deploy({ isNew = false, ...change }: Partial<Setup> & { isNew?: boolean } = {}): Promise<Result> {
    const files = {
      'shop.yml': stackFile({ ...this.#site.setup, ...change }, isNew ? ++this.#release : this.#release),
    };
    return this.terminal.run(`stack deploy --detach --quiet -c shop.yml --resolve-image never ${STACK}`, { files });
  }
  /** A standby needs three managers, and a recovery leaves only one. */
  async addManagers(): Promise<void> {
    const { cluster, setup } = this.#site;
    const nodes = cluster.members.flatMap(({ id }) => cluster.view.nodes.get(id) ?? []);
    const workers = nodes.filter(({ spec }) => spec.role === 'worker');
    for (const { id } of workers.slice(0, Math.max(0, setup.managers - nodes.length + workers.length)))
      await this.terminal.run(`node update --detach --role manager ${id}`);
  }
  async whileStopped<Result>(work: () => Result): Promise<Awaited<Result>> {
    const [noun, name] = this.#site.around.dice.chance(500) ? ['service', DB] : ['stack', STACK];
    await this.run(`${noun} stop --detach ${name}`);
    await this.#site.until(10_000, () => !this.#site.primary.engine.runsOn(DB));
    const result = await work();
    await this.run(`${noun} start --detach ${name}`);
    return result;
  }
  async status(): Promise<string> {
    const { output } = await this.terminal.standIn('status', async ({ cluster, io }) =>
      io.out(renderStatus(await cluster.getHealth({}), false)),
    );
    return output;
  }

  /** `volume cp` from a node. Undefined: the command has refused. */
  save(host: Host, name: string): Content | undefined {
    const copy = host.disk.volumes.get(name);
    return copy && this.#canCopy(host, name) ? contentOf(copy) : undefined;
  }
  /** `volume cp --replace` to a node, which creates the volume anew. `tells`: as all but old versions of the command. */
  async load(content: Content, host: Host, name: string, { tells }: { tells: boolean }): Promise<void> {
    if (!this.#canCopy(host, name)) return;
    const { disk, engine } = host;
    this.count(disk.volumes.has(name) ? 'volume cp --replace' : 'volume cp');
    for (const { id } of engine.usersOf(name)) engine.destroy(id);
    disk.volumes.set(name, { ...content, of: name, mark: '' });
    this.#site.ledgerOf(name).keepOnly(content.writes);
    const target = { node: { nodeId: host.id, name: host.hostname }, name } as VolumeOnNode;
    await this.terminal.standIn(`volume cp --replace saved.tar ${host.hostname}:${name}`, async (app) => {
      if (tells) app.io.err((await recordCopy(app, target, undefined)).join('\n'));
    });
  }
  #canCopy(host: Host, name: string): boolean {
    return this.#site.cluster.isConnected(host) && !host.engine.runsOn(name);
  }

  #withItsLoss(line: string): Promise<Result> {
    const { volumes } = this.#site.setup;
    const named = volumes.filter((name) => line.includes(name));
    const concerned = named.length > 0 ? named : volumes;
    if (/^(volume|stack|node) restore (?!.*--test)/.test(line)) return this.#restore(line, concerned);
    if (/^volume use .*--standby/.test(line)) return this.#consenting('promote', concerned, line);
    if (line.startsWith('volume use ') && named[0]) return this.#use(line, named[0]);
    if (line.startsWith('volume rm '))
      return this.#consenting(line.includes('--force') ? 'force' : 'remove', concerned, line);
    return this.terminal.run(line);
  }

  /** The consent lasts as long as the work that the command has begun. A "no" to its question takes the consent back. */
  async #consenting(to: Consent, volumes: readonly string[], line: string): Promise<Result> {
    const site = this.#site;
    const withdraw = site.consents.give(to, volumes);
    const agrees = (): boolean => {
      if (site.around.dice.chance(800)) return true;
      withdraw();
      return false;
    };
    const result = await this.terminal.run(line, { agrees });
    // As `volume inspect` and `stack backups` show it.
    const hasEnded = (): boolean => {
      const { view, leader } = site.cluster;
      return (
        leader !== undefined &&
        [...view.volumes.values(), ...view.stackBackups.values()].every(({ operation }) => !operation)
      );
    };
    if (result.answer !== 'unknown') withdraw();
    else
      void site
        .wait(10_000)
        .then(() => site.until(Infinity, hasEnded))
        .then(withdraw);
    return result;
  }

  async #restore(line: string, volumes: readonly string[]): Promise<Result> {
    const result = await this.#consenting('restore', volumes, line);
    const [, moment] = RESTORED_UNTIL.exec(result.output) ?? [];
    for (const name of moment ? volumes : []) {
      const ledger = this.#site.ledgerOf(name);
      const unnamed =
        (this.#site.consents.lostByRestore.get(name) ?? 0n) & ledger.confirmedBefore(parseTime(moment ?? ''));
      rule(unnamed === 0n, 'a restore names its loss', () => `it lacks ${ledger.told(unnamed)}: ${result.output}`);
    }
    return result;
  }

  /** It gives up what the chosen copy lacks. */
  #use(line: string, name: string): Promise<Result> {
    const ledger = this.#site.ledgerOf(name);
    const node = line.split(' ').at(-1);
    const host = this.#site.cluster.hosts.find(({ id, hostname }) => node === id || node === hostname);
    return ledger.during(async () => {
      const result = await this.terminal.run(line);
      if (result.answer !== 'refused') ledger.goOnWith(host?.disk.volumes.get(name)?.writes ?? 0n, host);
      return result;
    });
  }
}
