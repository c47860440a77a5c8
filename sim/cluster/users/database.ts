/**
 * Simulates what a worried person does to a database at night. Chance alone seldom makes such a row of steps, so each is
 * a story. Other users and faults go on meanwhile, and any step may fail.
 */
import { sleep, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { ClusterCall, ClusterApi } from '../../../model/cluster-api.js';
import type {
  UpdateServiceRequest,
  UpdateServiceRequestInput,
} from '../../../proto/gen/swarm/v1/UpdateServiceRequest.js';
import { getCodec } from '../../../proto/messages.js';
import { makeBackupTarget } from '../../../proto/objects.js';
import type { Volume } from '../../../proto/types.js';
import type { Cluster } from '../cluster.js';
import type { Faults } from '../faults.js';
import type { Host } from '../host/host.js';
import type { Surroundings } from '../surroundings.js';
import { askAndWait } from './ask.js';
import type { DataOwner } from './data-owner.js';
import type { HostAdmin } from './host-admin.js';
import { DATA, DATABASE, VAULT, type Specs } from './specs.js';

const updates = getCodec<UpdateServiceRequestInput, UpdateServiceRequest>('UpdateServiceRequest');
/** By then, a node that is away counts as down. */
const DOWN: Millis = 20_000;

interface Helps {
  cluster: Cluster;
  specs: Specs;
  faults: Faults;
  owner: DataOwner;
  hostAdmin: HostAdmin;
}

export class Database {
  readonly #helps: Helps;
  readonly #around: Surroundings;
  /** An automatic restore takes ten minutes, so few worlds have one. */
  readonly #onLoss: 'wait' | 'restore';
  /** Whether the managers are yet to be restored. */
  #restores: boolean;
  #isBusy = false;

  constructor(helps: Helps, around: Surroundings, { restores }: { restores: boolean }) {
    this.#helps = helps;
    this.#around = around;
    this.#restores = restores;
    this.#onLoss = around.dice.chance(60) ? 'restore' : 'wait';
  }
  /** Whether a story is under way. */
  get isBusy(): boolean {
    return this.#isBusy;
  }

  prepare(): void {
    const { spec } = makeBackupTarget({
      spec: { name: VAULT, address: '/vault', credentials: { password: 'secret' } },
    });
    this.#begin(async () => {
      await this.#ask(`create ${VAULT}`, (api, call) =>
        api.createBackupTarget({ spec, node: '', recovery_key: '' }, call),
      );
      // This backup knows no volume.
      if (this.#restores) this.#helps.hostAdmin.backUpManagers();
      await this.#wait(1_000);
      await this.#create();
      await this.#wait(4_000);
      await this.#withVolume((volume) => this.#helps.owner.backUp(volume));
    });
  }
  /** Begins a story. None may be under way. */
  act(): void {
    const { dice } = this.#around;
    const { cluster, owner } = this.#helps;
    const volume = owner.recordOf(DATA);
    const home = volume && owner.homeOf(volume);
    if (!cluster.view.services.byName(DATABASE)) return this.#begin(() => this.#create());
    if (!home) return;
    const stories = [this.#addReplicas, this.#share, this.#prune, this.#goOnWithout, this.#rejoin, this.#tidy];
    const story = this.#restores && dice.chance(600) ? this.#restoreManagers : dice.pick(stories);
    this.#begin(() => story(home));
  }
  repair(): void {
    const { spec } = this.#helps.cluster.view.services.byName(DATABASE) ?? {};
    if (!this.#isBusy && spec?.mode.replicated?.replicas !== 1 && !spec?.volumes[0]?.shared_by_tasks)
      this.#begin(() => (spec ? this.#scale(1) : this.#create()));
  }

  readonly #addReplicas = async (home: Host): Promise<void> => {
    const { dice } = this.#around;
    if (dice.chance(600)) this.#lose(home, dice.pick([20_000, 40_000]));
    await this.#wait(1_000, DOWN);
    await this.#scale(dice.between(2, 3));
    await this.#wait(100, 3_000, 8_000);
    await (dice.chance(300) ? this.#update({ rollback: true }, `roll back ${DATABASE}`) : this.#scale(1));
  };

  /** The key comes before or after the replicas have spread. It often stays, for the stories that follow. */
  readonly #share = async (home: Host): Promise<void> => {
    const { dice } = this.#around;
    const steps = [() => this.#scale(dice.between(2, 3)), () => this.#setShared(true)];
    for (const step of dice.shuffled(steps)) {
      await step();
      await this.#wait(100, 3_000, 8_000);
    }
    if (dice.chance(400)) this.#lose(home, dice.pick([20_000, 90_000]));
    else if (dice.chance(500)) await this.#tidy();
    if (dice.chance(600)) return;
    await this.#setShared(false);
    await this.#wait(100, 3_000, DOWN);
    await (dice.chance(500) ? this.#setShared(true) : this.#scale(1));
  };

  readonly #prune = async (home: Host): Promise<void> => {
    const { dice } = this.#around;
    const { owner } = this.#helps;
    const removes = dice.chance(200);
    await (removes
      ? this.#ask(`remove ${DATABASE}`, (api, call) => api.removeService({ ref: DATABASE }, call))
      : this.#scale(0));
    await this.#wait(4_000);
    owner.prune(home, DATA);
    if (dice.chance(400)) owner.lookInto(home, DATA);
    await (removes ? this.#create() : this.#scale(1));
    await this.#wait(100, 3_000);
    if (dice.chance(600)) owner.lookInto(home, DATA);
  };

  /** The task on the lost node may go on writing. */
  readonly #goOnWithout = async (home: Host): Promise<void> => {
    const { dice } = this.#around;
    const { owner } = this.#helps;
    const isPatient = this.#onLoss === 'restore';
    const away = isPatient ? limits.restore_after_loss_ms + 60_000 : dice.pick([30_000, 30_000, 60_000, 90_000]);
    await this.#withVolume((volume) => owner.backUp(volume));
    await this.#wait(4_000);
    this.#lose(home, away);
    const back = sleep(this.#around.clock, away);
    await this.#wait(1_000, DOWN, DOWN);
    if (!isPatient)
      await this.#withVolume((volume) =>
        dice.chance(700) ? owner.restore(volume, { replace: false }) : owner.use(volume, undefined),
      );
    await back;
    await this.#wait(500, 3_000, 8_000);
    if (dice.chance(600)) await this.#withVolume((volume) => owner.removeStale(volume));
  };

  readonly #rejoin = async (home: Host): Promise<void> => {
    const { dice } = this.#around;
    const { hostAdmin } = this.#helps;
    const ref = home.id;
    if (dice.chance(600)) hostAdmin.leave(home);
    if (dice.chance(700)) await this.#ask(`remove ${ref}`, (api, call) => api.removeNode({ ref, force: true }, call));
    await this.#wait(100, 5_000);
    await hostAdmin.join(home);
  };

  readonly #tidy = async (): Promise<void> => {
    const { owner } = this.#helps;
    await this.#withVolume((volume) => owner.move(volume));
    await this.#wait(6_000);
    if (this.#around.dice.chance(500)) await this.#withVolume((volume) => owner.removeStale(volume));
  };

  /** After a power cut, the managers are often back before the node with the data. */
  readonly #restoreManagers = async (): Promise<void> => {
    const { dice } = this.#around;
    const { hostAdmin, owner } = this.#helps;
    this.#restores = false;
    if (dice.chance(800)) hostAdmin.backUpManagers();
    await this.#wait(1_000, 5_000);
    if (dice.chance(800)) await this.#tidy();
    await this.#wait(1_000, 5_000);
    const volume = owner.recordOf(DATA);
    const home = volume && owner.homeOf(volume);
    const away = home && dice.chance(700) ? dice.pick([10_000, 40_000]) : 0;
    if (home && away > 0) this.#lose(home, away);
    hostAdmin.restoreManagers();
    await this.#wait(away + 1_000);
  };

  #begin(story: () => Promise<void>): void {
    this.#isBusy = true;
    story().then(
      () => void (this.#isBusy = false),
      (error: unknown) => this.#around.onFatal('user', error),
    );
  }
  #lose(host: Host, ms: Millis): void {
    const { faults } = this.#helps;
    if (this.#around.dice.chance(500)) faults.turnOff(host, ms);
    else faults.isolate(host, ms);
  }
  /** Waits for one of the times. */
  #wait(...times: Millis[]): Promise<void> {
    return sleep(this.#around.clock, this.#around.dice.pick(times));
  }
  async #withVolume(work: (volume: Volume) => Promise<unknown>): Promise<void> {
    const volume = this.#helps.owner.recordOf(DATA);
    if (volume) await work(volume);
  }

  #create(): Promise<void> {
    const spec = this.#helps.specs.database(this.#onLoss);
    return this.#ask(`create ${DATABASE}`, (api, call) => api.createService({ spec }, call));
  }
  #scale(replicas: number): Promise<void> {
    const { spec } = this.#helps.cluster.view.services.byName(DATABASE) ?? {};
    return this.#update({ spec: { ...spec, mode: { replicated: { replicas } } } }, `scale ${DATABASE} to ${replicas}`);
  }
  #setShared(shared_by_tasks: boolean): Promise<void> {
    const { spec } = this.#helps.cluster.view.services.byName(DATABASE) ?? {};
    const volumes =
      spec?.volumes.map((policy) => ({ ...policy, shared_by_tasks, separate_copies: !shared_by_tasks })) ?? [];
    return this.#update({ spec: { ...spec, volumes } }, `set x-shared of ${DATABASE} to ${String(shared_by_tasks)}`);
  }
  async #update(change: UpdateServiceRequestInput, what: string): Promise<void> {
    const service = this.#helps.cluster.view.services.byName(DATABASE);
    if (!service) return;
    // The user splits the data on purpose, so that the rules on several copies are exercised.
    const accepted = { values: ['SPLIT_DATA'] };
    const request = updates.canonical({ ref: service.id, version: service.version.index, accepted, ...change });
    await this.#ask(what, (api, call) => api.updateService(request, call));
  }
  async #ask(what: string, request: (api: ClusterApi, call: ClusterCall) => Promise<unknown>): Promise<void> {
    const { leader, managers } = this.#helps.cluster;
    const api = (leader?.manager ?? managers[0])?.api;
    if (api) await askAndWait(this.#around, what, (call) => request(api, call));
  }
}
