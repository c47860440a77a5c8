import { generateId } from '../../../../lib/id.js';
import { STACK_LABEL } from '../../../../model/labels.js';
import type { ChangeProposal } from '../../../../model/questions/proposal.js';
import type { Question } from '../../../../model/questions/question.js';
import { findLastRequestedRevision } from '../../../../model/revision/stack-history.js';
import type { DeployStackRequest } from '../../../../proto/gen/swarm/v1/DeployStackRequest.js';
import type { PreviewRequest } from '../../../../proto/gen/swarm/v1/PreviewRequest.js';
import type { UpdateServiceRequest } from '../../../../proto/gen/swarm/v1/UpdateServiceRequest.js';
import { getCodec } from '../../../../proto/messages.js';
import type { GrantHolder } from '../../../../proto/rpc/caller.js';
import type { Service, ServiceSpec, StackRevision, Task } from '../../../../proto/types.js';
import { createRestrictedStore } from '../../../access/roles/restricted-store.js';
import { buildTestHealth } from '../../../testing/health.js';
import { specOf, type SpecOverrides, type VolumeCluster } from '../../../testing/volume-cluster.js';
import { SetWorld } from '../../backup-sets/testing/set-world.js';
import { StackApi } from '../../deploys/stack-requests.js';
import { findAppUpgradeRisks } from '../../questions/app-upgrades.js';
import { toDeployProposal, toPreviewProposal } from '../../questions/proposals.js';
import { previewAppUpgrades } from '../../requests/app-upgrade-preview.js';
import { ServiceApi } from '../../requests/services.js';
import { RevisionRecorder } from '../../revisions/recorder.js';
import { UpgradeGateLoop } from '../gate-loop.js';

export const APP = 'shop_app';

export type AppOverrides = SpecOverrides & { target?: string };

/**
 * Returns a service of the stack "shop" with the image `app:VERSION`, which mounts the volume of the app. `target` is
 * that of its first mount.
 */
export function createAppSpec(
  version: string,
  { target = '/data', ...overrides }: AppOverrides = {},
  name = APP,
): ServiceSpec {
  const spec = specOf(name, {
    image: `app:${version}`,
    mounts: [APP],
    stack_backup: { target: 'vault' },
    ...overrides,
    labels: { [STACK_LABEL]: 'shop', ...overrides.labels },
  });
  const { container_spec: container } = spec.task_template;
  const mounts = container.mounts.map((mount, index) => (index === 0 ? { ...mount, target } : mount));
  return { ...spec, task_template: { ...spec.task_template, container_spec: { ...container, mounts } } };
}

/**
 * For tests: a stack whose app writes its version into its volume when it starts, and exits if a later one is there.
 * A version that ends in "-broken" exits after that write.
 */
export class UpgradeWorld {
  readonly sets: SetWorld;
  readonly cluster: VolumeCluster;
  /** For each start of a task, its version and what it has found, such as "2 on 1:rows". */
  readonly starts: string[] = [];
  readonly #gates: UpgradeGateLoop;

  private constructor(sets: SetWorld) {
    this.sets = sets;
    this.cluster = sets.cluster;
    this.#gates = new UpgradeGateLoop(this.cluster.options);
    this.#gates.start();
    new RevisionRecorder(this.cluster.options).start();
    this.cluster.ends = ({ spec, node_id }) => {
      const version = spec.container_spec.image.replace(/^.*app:|@.*/g, '');
      const data = sets.nodes.data.get(`${node_id}:${APP}`) ?? '0:rows';
      this.starts.push(`${version} on ${data}`);
      if (parseInt(data) > parseInt(version)) return 'failed';
      sets.nodes.data.set(`${node_id}:${APP}`, data.replace(/^\d+/, String(parseInt(version))));
      return version.endsWith('-broken') ? 'failed' : undefined;
    };
  }

  static async open(specs = [createAppSpec('1')]): Promise<UpgradeWorld> {
    const world = new UpgradeWorld(await SetWorld.openEmpty());
    await world.deploy(specs);
    world.starts.length = 0;
    return world;
  }

  get service(): Service {
    return this.cluster.view.services.byName(APP)!;
  }
  get revision(): StackRevision {
    return this.cluster.view.stackRevisions.byStack('shop').at(-1)!;
  }
  /** The data of the app's backups, oldest first. */
  get backups(): string[] {
    return this.sets.nodes.good(`c/${APP}`);
  }
  get data(): string | undefined {
    return this.sets.nodes.data.get(`${this.cluster.volume(APP).node_id}:${APP}`);
  }
  write(text: string): void {
    this.sets.nodes.data.set(`${this.cluster.volume(APP).node_id}:${APP}`, this.data!.replace(/:.*/, `:${text}`));
  }
  /** Returns the images of the service's running tasks. */
  listRunning(name = APP): string[] {
    const tasks = this.cluster.tasks(name).filter(({ status }) => status.state === 'running');
    return tasks.map(({ spec }) => spec.container_spec.image).sort();
  }

  async pass(seconds = 120): Promise<void> {
    for (let second = 0; second < seconds; second += 2) await this.cluster.settle(2000);
  }
  async stopLeader(): Promise<void> {
    await Promise.all([this.#gates, ...this.sets.loops].map((loop) => loop.stop()));
  }
  startLeader(): void {
    for (const loop of [this.#gates, ...this.sets.loops]) loop.start();
  }

  async submit(
    specs: readonly ServiceSpec[],
    options: Partial<DeployStackRequest> = {},
    holder?: GrantHolder,
  ): Promise<void> {
    const request = getCodec<object, DeployStackRequest>('DeployStackRequest').canonical({
      stack: 'shop',
      id: generateId(this.cluster.options.random),
      follows: findLastRequestedRevision(this.cluster.view.stackRevisions.byStack('shop'))?.request_id ?? '',
      services: specs.map((spec) => ({ spec })),
      ...options,
    });
    const { options: api } = this.cluster;
    const store = holder ? createRestrictedStore(holder, api.store) : api.store;
    const questions = this.#findQuestions(toDeployProposal(this.cluster.view, request));
    await new StackApi({ ...api, store }).deploy(request, holder?.name, holder, undefined, questions);
  }
  async deploy(specs: readonly ServiceSpec[], options: Partial<DeployStackRequest> = {}): Promise<void> {
    await this.submit(specs, options);
    await this.pass();
  }
  /** As `stack rollback` does. */
  async rollBack(restores: number, options: Partial<DeployStackRequest> = {}): Promise<void> {
    const target = this.cluster.view.stackRevisions.byStack('shop').find(({ number }) => number === restores)!;
    await this.deploy(target.services, { restores, ...options });
  }
  async removeStack(): Promise<void> {
    for (const { id } of [...this.cluster.view.services.values()])
      await new ServiceApi(this.cluster.options).remove({ ref: id });
    await this.pass();
  }
  /** As `service update` and Docker's clients do. Only stores the request. */
  async update(spec: ServiceSpec, options: Partial<UpdateServiceRequest> = {}): Promise<void> {
    const { version } = this.cluster.view.services.byName(spec.name)!;
    const input = { ref: spec.name, version: version.index, spec, ...options };
    const request = getCodec<object, UpdateServiceRequest>('UpdateServiceRequest').canonical(input);
    await new ServiceApi(this.cluster.options).update(request, 'ana', undefined, (proposal) =>
      Promise.resolve(this.#findQuestions(proposal)),
    );
  }

  /** Lets each pull of the image fail. */
  rejectImage(image: string): void {
    const { store } = this.cluster;
    const isPulling = ({ spec, status }: Task): boolean =>
      spec.container_spec.image === image && status.state === 'assigned';
    store.watch(() => {
      void store.update((view) =>
        [...view.tasks.values()].filter(isPulling).map((task) => ({
          action: 'update',
          kind: 'task',
          object: { ...task, status: { ...task.status, state: 'rejected', err: 'no such image' } },
        })),
      );
    });
  }

  #findQuestions(proposal: ChangeProposal): Question[] {
    return findAppUpgradeRisks(proposal, { view: this.cluster.view, now: this.cluster.clock.now() });
  }
  listQuestions(specs: ServiceSpec[], options: Partial<ChangeProposal> = {}): Question[] {
    const proposal = toPreviewProposal(this.cluster.view, { remove_services: [], networks: [], specs });
    return this.#findQuestions({ ...proposal, ...options });
  }
  preview(specs: ServiceSpec[], options: Partial<PreviewRequest> = {}) {
    const moment = { view: this.cluster.view, now: this.cluster.clock.now() };
    return previewAppUpgrades(moment, { remove_services: [], networks: [], ...options, specs });
  }
  /** Returns what `swarm status` shows. */
  listTroubles() {
    return buildTestHealth(this.cluster).troubles;
  }
}
