/** Simulates the users who ship the shop: they deploy, promote and go back. Some releases have a flaw. */
import type { Manager } from '../../../manager/manager.js';
import { listMissingMigrationWarnings } from '../../../model/revision/missing-migrations.js';
import {
  isRevisionInProgress,
  findLastRequestedRevision,
  findRollbackTarget,
} from '../../../model/revision/stack-history.js';
import { isAwaitingPromotion } from '../../../model/service/canary.js';
import type { DeployStackRequest, DeployStackRequestInput } from '../../../proto/gen/swarm/v1/DeployStackRequest.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import type {
  UpdateServiceRequest,
  UpdateServiceRequestInput,
} from '../../../proto/gen/swarm/v1/UpdateServiceRequest.js';
import { getCodec } from '../../../proto/messages.js';
import type { Service } from '../../../proto/types.js';
import type { ReleaseRules } from '../rules/releases.js';
import { MIGRATE, releaseOf, shopRelease, STACK, WEB, WORKER, type Flaw } from './shop.js';
import type { Surroundings } from '../surroundings.js';
import { ask } from './ask.js';

const deploys = getCodec<DeployStackRequestInput, DeployStackRequest>('DeployStackRequest');
const updates = getCodec<UpdateServiceRequestInput, UpdateServiceRequest>('UpdateServiceRequest');
const FLAWS: readonly Flaw[] = ['migration', 'migration', 'broken:1', 'missing:1', 'crashes:1'];

export class ReleaseTeam {
  readonly #rules: ReleaseRules;
  readonly #around: Surroundings;
  /** Whether these users also change single services. */
  readonly #isHandsOn: boolean;
  #requests = 0;
  #releases = 0;
  #last: ServiceSpecInput[] = [];

  constructor(rules: ReleaseRules, around: Surroundings) {
    this.#rules = rules;
    this.#around = around;
    this.#isHandsOn = around.dice.chance(400);
  }

  /** Sends one request to a manager, without waiting for the answer. */
  act(manager: Manager): void {
    const { dice } = this.#around;
    const { view } = manager.metricsSource.store;
    const [web, migrate] = [view.services.byName(WEB), view.services.byName(MIGRATE)];
    if (web && isAwaitingPromotion(web) && dice.chance(500)) return this.#promote(manager, web);
    if (web && migrate && this.#isHandsOn && dice.chance(300)) return this.#changeByHand(manager, web, migrate);
    // Most users wait for the end of their deploy.
    if (view.stackRevisions.byStack(STACK).some(isRevisionInProgress) && dice.chance(800)) return;
    if (web && dice.chance(200)) return this.#rollBack(manager);
    if (web && dice.chance(100)) return this.#deploy(manager, this.#last, 'deploy the same again');
    this.#ship(manager, dice.chance(500) ? 'none' : dice.pick(FLAWS));
  }

  /** Ships a release without a flaw. */
  shipGood(manager: Manager): void {
    this.#ship(manager, 'none');
  }
  /** Promotes the canaries that hold. */
  promote(manager: Manager): void {
    const web = manager.metricsSource.store.view.services.byName(WEB);
    if (web && isAwaitingPromotion(web)) this.#promote(manager, web);
  }

  #ship(manager: Manager, flaw: Flaw): void {
    this.#last = shopRelease(++this.#releases, flaw, this.#around.dice);
    this.#deploy(manager, this.#last, `deploy release ${this.#releases} with flaw ${flaw}`);
  }
  #deploy(manager: Manager, specs: readonly ServiceSpecInput[], what: string): void {
    const { dice } = this.#around;
    const rollback_on_failure = dice.chance(500);
    const rollback_within = rollback_on_failure && dice.chance(500) ? 600e9 : 0;
    const timeout = dice.pick([0, 0, 0, 40]) * 1e9;
    const canary = JSON.stringify(specs.find(({ name }) => name === WEB)?.canary ?? null);
    const told = `${what}, canary ${canary}, rollback on failure ${rollback_on_failure} within ${rollback_within / 1e9}, timeout ${timeout / 1e9}`;
    this.#request(manager, specs, { rollback_on_failure, rollback_within, timeout }, told);
  }
  #rollBack(manager: Manager): void {
    const { dice } = this.#around;
    const history = manager.metricsSource.store.view.stackRevisions.byStack(STACK);
    if (history.length === 0) return;
    const target = dice.chance(700) ? findRollbackTarget(history) : dice.pick(history);
    if (!target || target.services.length === 0) return;
    if (listMissingMigrationWarnings(target, history).length > 0)
      for (const { task_template } of target.services) this.#rules.noteWarning(releaseOf(task_template));
    this.#request(manager, target.services, { restores: target.number }, `roll back to revision ${target.number}`);
  }
  #request(manager: Manager, specs: readonly ServiceSpecInput[], more: DeployStackRequestInput, what: string): void {
    const { view } = manager.metricsSource.store;
    const request = deploys.canonical({
      stack: STACK,
      id: `request-${++this.#requests}`,
      follows: findLastRequestedRevision(view.stackRevisions.byStack(STACK))?.request_id ?? '',
      remove_services: specs.some(({ name }) => name === WORKER) ? [] : [WORKER],
      services: specs.map((spec) => ({ spec })),
      ...more,
    });
    ask(this.#around, what, (call) => manager.api.deployStack(request, call));
  }

  #promote(manager: Manager, { id, version, spec }: Service): void {
    const release = releaseOf(spec.task_template);
    this.#rules.notePromotion(release);
    const promotions = [{ ref: id, version: version.index }];
    ask(this.#around, `promote release ${release}`, (call) => manager.api.promote({ promotions }, call));
  }
  #changeByHand(manager: Manager, web: Service, migrate: Service): void {
    const { dice } = this.#around;
    this.#rules.noteChangeByHand();
    const update = ({ id, version }: Service, change: UpdateServiceRequestInput, what: string): void =>
      ask(this.#around, what, (call) =>
        manager.api.updateService(updates.canonical({ ref: id, version: version.index, ...change }), call),
      );
    if (dice.chance(500)) {
      const service = dice.pick([web, migrate]);
      return update(service, { rollback: true }, `roll back ${service.spec.name}`);
    }
    const replicas = dice.between(1, 4);
    update(web, { spec: { ...web.spec, mode: { replicated: { replicas } } } }, `scale ${WEB} to ${replicas}`);
  }
}
