/** Simulates the user who works on volumes. The ledger learns each command that gives up data. */
import { hasCode } from '../../../lib/errors.js';
import type { ClusterCall, ClusterApi } from '../../../model/cluster-api.js';
import { listDoubtKinds } from '../../../model/volume/doubts.js';
import { formatExactVolumeRef } from '../../../model/volume/names.js';
import type { Volume, VolumeCopy } from '../../../proto/types.js';
import type { Cluster } from '../cluster.js';
import type { Host } from '../host/host.js';
import type { Ledger } from '../rules/ledger.js';
import type { Surroundings } from '../surroundings.js';
import { askAndWait, type Answer } from './ask.js';

export class DataOwner {
  readonly counts = { choices: 0, prunes: 0 };
  readonly #cluster: Cluster;
  readonly #around: Surroundings;
  readonly #ledger: Ledger;
  /** Names of the volumes for which a repair is under way. */
  readonly #repairing = new Set<string>();

  constructor(cluster: Cluster, around: Surroundings, ledger: Ledger) {
    this.#cluster = cluster;
    this.#around = around;
    this.#ledger = ledger;
  }

  /** Gives one command, without waiting for the answer. */
  act(): void {
    const { dice } = this.#around;
    const { view, hosts } = this.#cluster;
    if (view.volumes.size === 0) return;
    const volume = dice.pick([...view.volumes.values()]);
    const host = dice.pick(hosts);
    const commands = [
      () => this.move(volume, host),
      () => this.move(volume),
      () => this.backUp(volume),
      () => this.restore(volume, { replace: dice.chance(600) }),
      () => this.use(volume, dice.chance(300) ? undefined : host),
      () => this.removeStale(volume),
      () => (dice.chance(500) ? this.remove(host, volume.name, { force: true }) : this.removeStale(volume)),
      () => this.prune(host, volume.name) && this.lookInto(host, volume.name),
      () => this.prune(host, volume.name),
    ];
    void dice.pick(commands)();
  }

  /** Without `to`, the managers choose. */
  move(volume: Volume, to?: Host): Promise<Answer> {
    const request = { ref: formatExactVolumeRef(volume), node: to?.id ?? '', max_pause: 0 };
    return this.#ask(`move ${volume.id} ${request.node}`, (api, call) => api.moveVolume(request, call));
  }
  backUp(volume: Volume): Promise<Answer> {
    return this.#ask(`back up ${volume.id}`, (api, call) =>
      api.backupVolume({ ref: formatExactVolumeRef(volume), accept: false }, call),
    );
  }
  restore(volume: Volume, { replace }: { replace: boolean }): Promise<Answer> {
    const home = this.homeOf(volume);
    const isUp = (this.#cluster.view.nodes.get(volume.node_id)?.status.state ?? 'down') !== 'down';
    // The command asks for consent only if the node is up.
    const request = {
      ref: formatExactVolumeRef(volume),
      node: '',
      backup: null,
      before_revision: 0,
      test: false,
      alone: false,
      replace: replace && isUp,
    };
    const what = `restore ${volume.id}${request.replace ? ' --yes' : ''}`;
    const answer = this.#ask(what, (api, call) => api.restoreVolume(request, call));
    if (request.replace && home) void this.#ledger.noteReplacement(volume.name, home, answer);
    return answer;
  }
  /** Without `host`: `--empty`. */
  use(volume: Volume, host: Host | undefined): Promise<Answer> {
    const request = { ref: formatExactVolumeRef(volume), node: host?.id ?? '' };
    const markOf = (): string | undefined => host?.disk.volumes.get(volume.name)?.mark;
    const mark = markOf();
    let hasNoEffect = false;
    const answer = this.#ask(`use ${volume.id} ${host?.id ?? '--empty'}`, (api, call) =>
      api.useVolume(request, call).catch((error: unknown) => {
        // The command marks the copy on its node before it stores the choice.
        hasNoEffect = hasCode(error, 'NODE_AWAY') && markOf() === mark;
        throw error;
      }),
    );
    this.counts.choices++;
    const outcome = answer.then((each) => (hasNoEffect ? 'refused' : each));
    void this.#ledger.noteChoice(volume.name, host, outcome);
    return answer;
  }
  remove(host: Host, name: string, { force }: { force: boolean }): Promise<Answer> {
    const answer = this.#ask(`remove ${host.id}:${name}${force ? ' --force' : ''}`, (api, call) =>
      api.removeVolumeCopy({ copy: { node: host.id, name }, force }, call),
    );
    if (force) void this.#ledger.noteForce(host, name, this.#hostInUse(name), answer);
    return answer;
  }
  async removeStale({ name, copies }: Volume): Promise<void> {
    for (const copy of copies.filter(({ state }) => state === 'stale')) {
      const host = this.homeOf(copy);
      if (host) await this.remove(host, copy.name || name, { force: false });
    }
  }

  /** As `docker system prune`, which also removes the containers that do not run. Returns whether the volume is gone. */
  prune(host: Host, name: string): boolean {
    const { disk, engine } = host;
    const copy = disk.volumes.get(name);
    if (!copy || !engine.isUp || engine.runsOn(name)) return false;
    this.#around.trace(`user: prune ${host.id}:${name}`);
    this.counts.prunes++;
    for (const { id } of engine.usersOf(name)) engine.destroy(id);
    disk.volumes.delete(name);
    this.#ledger.notePruned(host, copy, this.#hostInUse(name));
    return true;
  }
  /** As `docker run -v`, which creates a volume that is missing. Some users put files there. */
  lookInto(host: Host, name: string): void {
    if (!host.engine.isUp || host.disk.volumes.has(name)) return;
    const fills = this.#around.dice.chance(300);
    this.#around.trace(`user: ${fills ? 'fill' : 'look into'} ${host.id}:${name}`);
    host.disk.mount(name);
    if (fills) this.#ledger.fill(host, name);
  }

  /** Returns the record that a user means by the name. */
  recordOf(name: string): Volume | undefined {
    const all = [...this.#cluster.view.volumes.byName(name)];
    return all.find(({ services, spread_services }) => services.length + spread_services.length > 0) ?? all[0];
  }
  homeOf({ node_id }: Volume | VolumeCopy): Host | undefined {
    return this.#cluster.hosts.find(({ id }) => id === node_id);
  }
  /** Returns the host that `volume ls` shows with the true copy. */
  #hostInUse(name: string): Host | undefined {
    const volume = this.recordOf(name);
    return volume && this.homeOf(volume);
  }

  /** Ends each doubt and each wait in one of the ways that `status` and `task why` advise. */
  repair(): void {
    for (const volume of this.#cluster.view.volumes.values()) {
      const { name, operation, survey } = volume;
      if (operation || survey !== 'done' || this.#repairing.has(name)) continue;
      const answer = this.#remedy(volume);
      if (answer) this.#repairing.add(name);
      void answer?.then(() => this.#repairing.delete(name));
    }
  }
  #remedy(volume: Volume): Promise<Answer> | undefined {
    const { dice } = this.#around;
    const { view, members, hosts } = this.#cluster;
    const { name, node_id, in_use, has_data, missing, copies, backup_status } = volume;
    const home = members.find(({ id }) => id === node_id);
    const others = members.filter(({ id }) => copies.some((copy) => copy.node_id === id && copy.name === ''));
    const isLost = in_use && has_data && (missing !== 'present' || !view.nodes.get(node_id));
    const doubts = listDoubtKinds(volume);
    // Once every host is a node again, a later copy that none of them has is gone for good.
    const isSplit = doubts.includes('split') || (doubts.includes('replaced') && members.length === hosts.length);
    const needsNode = in_use && !home && others.length === members.length;
    if (!isLost && !isSplit && !needsNode) return undefined;
    if (!isLost && home && dice.chance(700)) return this.use(volume, home);
    const ways = [
      ...others.map((host) => () => this.use(volume, host)),
      ...(home && missing === 'replaced' ? [() => this.use(volume, home)] : []),
      ...(isLost && backup_status.last_good_at ? [() => this.restore(volume, { replace: true })] : []),
      ...(needsNode ? others.map((host) => () => this.remove(host, name, { force: true })) : []),
    ];
    return ways.length === 0 || (isLost && dice.chance(200))
      ? this.use(volume, home && !isLost ? home : undefined)
      : dice.pick(ways)();
  }

  #ask(what: string, request: (api: ClusterApi, call: ClusterCall) => Promise<unknown>): Promise<Answer> {
    const { managers } = this.#cluster;
    if (managers.length === 0) return Promise.resolve('refused');
    const { api } = this.#around.dice.pick(managers);
    return askAndWait(this.#around, what, (call) => request(api, call));
  }
}
