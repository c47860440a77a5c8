/** A cluster without faults, at which an administrator and a holder of `deploy` for the stack "shop" take turns. */
import { TASK_LABEL } from '../../../engine/labels.js';
import { must } from '../../../lib/assert.js';
import type { Millis } from '../../../lib/clock.js';
import { SwarmError } from '../../../lib/errors.js';
import type { Commit } from '../../../manager/store/types.js';
import { callAs, whole } from '../../../manager/testing/roles.js';
import type { ClusterCall } from '../../../model/cluster-api.js';
import { encodeConsent } from '../../../model/questions/consent.js';
import { findLastRequestedRevision } from '../../../model/revision/stack-history.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { Dice } from '../../dice.js';
import { ClusterClock } from '../clock.js';
import { Cluster } from '../cluster.js';
import type { DiskEngine } from '../host/engine.js';
import { NodeCalls } from '../host/node-calls.js';
import { Ledger } from '../rules/ledger.js';

export const ADMIN = callAs('admin');
export const CI = { ...callAs('deploy'), author: 'ci' };
/** A container with this command ends with an error at once. */
export const FAILS = 'false';

const TICK: Millis = 500;
/** Enough for an update, its failure and the way back. */
const TURN: Millis = 30_000;
const ignore = (): void => undefined;

export class Table {
  readonly cluster: Cluster;
  /** How many of the holder's requests have changed something. */
  writesOfCi = 0;
  readonly #clock = new ClusterClock();
  #fatal: Error | undefined;
  #requests = 0;

  static async open(seed: number): Promise<Table> {
    const table = new Table(seed);
    table.cluster.found();
    await table.pass(1_500);
    return table;
  }
  private constructor(seed: number) {
    const onFatal = (where: string, cause: unknown): void => void (this.#fatal ??= new Error(where, { cause }));
    const around = { clock: this.#clock, dice: new Dice(seed), trace: ignore, showsLogs: false, onFatal };
    const onCommit = ({ origin }: Commit): void => void (this.writesOfCi += Number(origin?.author === CI.author));
    const hooks = { onStart: ignore, onCommit, onAssignments: ignore };
    this.cluster = new Cluster(
      around,
      { ...hooks, nodeCalls: (host, caller) => calls.from(host, caller) },
      { managers: 1, hosts: 1 },
    );
    const calls: NodeCalls = new NodeCalls(this.cluster, around, new Ledger(this.cluster, around));
    this.engine.images.set('app:1', {});
  }

  get engine(): DiskEngine {
    return must(this.cluster.hosts[0], 'the host').engine;
  }
  get api(): Cluster['managers'][number]['api'] {
    return must(this.cluster.managers[0], 'the manager').api;
  }

  /** Makes a call, and lets its effects happen. Returns the refusal, or "". */
  async turn(call: ClusterCall, method: string, request: object): Promise<string> {
    const send = Reflect.get(this.api, method) as (request: object, call: ClusterCall) => Promise<unknown>;
    let refusal = '';
    send(whole(method, request), call).catch((error: unknown) => {
      if (error instanceof SwarmError) refusal = error.message;
      else this.#fatal ??= new Error(method, { cause: error });
    });
    await this.pass(TURN);
    return refusal;
  }
  /** `more`: further fields of the request. */
  update(call: ClusterCall, spec: Pick<ServiceSpec, 'name'>, more = {}): Promise<string> {
    const version = this.cluster.view.services.byName(spec.name)?.version.index;
    return this.turn(call, 'updateService', { ref: spec.name, version, spec, ...more });
  }
  /** Removes the stack's other services, as `--prune` does. A volume may lose its options without a question. */
  deploy(call: ClusterCall, specs: readonly ServiceSpec[], more = {}): Promise<string> {
    const { services, stackRevisions } = this.cluster.view;
    const live = [...services.byStack('shop')].map(({ spec }) => spec.name);
    return this.turn(call, 'deployStack', {
      stack: 'shop',
      id: `request-${++this.#requests}`,
      follows: findLastRequestedRevision(stackRevisions.byStack('shop'))?.request_id,
      services: specs.map((spec) => ({ spec })),
      remove_services: live.filter((name) => !specs.some((spec) => spec.name === name)),
      ...encodeConsent({ accept: ['SPLIT_DATA'] }),
      ...more,
    });
  }

  async pass(ms: Millis): Promise<void> {
    for (let passed = 0; passed < ms; passed += TICK) {
      await this.#clock.advance(TICK, () => !this.#fatal);
      if (this.#fatal) throw this.#fatal;
      for (const { id, config, labels } of this.engine.containers) {
        if (config.Cmd?.includes(FAILS)) this.engine.exit(id, 1);
        else if (this.cluster.view.tasks.get(labels[TASK_LABEL] ?? '')?.job_iteration) this.engine.exit(id, 0);
      }
    }
  }
}
