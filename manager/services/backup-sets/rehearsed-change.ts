/** Finds the change that waits for a rehearsal, and rewrites it for the rehearsal's copy of the stack. Pure. */
import { millisToNanos } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { isRevisionInProgress, findLastRequestedRevision } from '../../../model/revision/stack-history.js';
import type { DeployStackRequest } from '../../../proto/gen/swarm/v1/DeployStackRequest.js';
import { getCodec } from '../../../proto/messages.js';
import { makeService } from '../../../proto/objects.js';
import type { Service, SetManifest, StackOperation, StackRevision } from '../../../proto/types.js';
import { getClusterLevel } from '../../rules/objects/levels.js';
import type { ReconcileContext } from '../../rules/tasks/plan.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import { acceptDeploy } from '../deploys/request.js';
import { collectConfinements, writeRevision } from '../deploys/revision.js';
import { listStackServices, withLogin } from '../deploys/stack.js';
import { ANY_DATA_CONSENT } from '../../rules/datasets/changes.js';
import { encodeConsent } from '../../../model/questions/consent.js';
import { listBackupSetVolumes, toBackupSetVolume, collectObjects } from './contents.js';
import type { BindKinds } from './copy-binds.js';
import { toCopyManifest, toCopyName } from './copy.js';
import { RestoreObjectPlan } from './plan-objects.js';

type RevisionStep = StackRevision['steps'][number];

/** A deploy, or the update of one service. */
export interface RehearsedChange {
  /** The stack as it will be, without images, and of the volumes only with the host folders. The id of each service is its name. */
  manifest: SetManifest;
  steps: readonly Pick<RevisionStep, 'service' | 'removes' | 'forces' | 'run_skipped'>[];
  rollsBackOnFailure: boolean;
}

/** Throws CANCELLED if nothing waits for this rehearsal any more. */
export function findRehearsedChange(view: StoreView, { id, set }: StackOperation): RehearsedChange {
  const toManifest = (services: Service[]): SetManifest => ({
    ...collectObjects(view, set.stack, services),
    set,
    volumes: listBackupSetVolumes(view, set.stack).flatMap((volume) =>
      volume.host_folder ? toBackupSetVolume(view, volume) : [],
    ),
    images: [],
    feature_level: getClusterLevel(view),
  });
  const revision = view.stackRevisions.byStack(set.stack).at(-1);
  if (revision && isRevisionInProgress(revision) && revision.upgrade_gate?.rehearsal_id === id) {
    const { services, steps, logins, confinements, rollback_on_failure } = revision;
    const toService = (spec: Service['spec']): Service =>
      makeService({
        id: spec.name,
        spec: withLogin(spec, logins[spec.name] ?? findStoredLogin(view, spec.name)),
        confinement: confinements[spec.name] ?? null,
      });
    return { manifest: toManifest(services.map(toService)), steps, rollsBackOnFailure: rollback_on_failure };
  }
  const services = listStackServices(view, set.stack);
  const held = services.find(({ app_upgrade }) => app_upgrade?.gate?.rehearsal_id === id);
  if (!held) throw swarmError('CANCELLED', { why: 'no upgrade waits for it any more' });
  return {
    manifest: toManifest(services.map((service) => ({ ...service, id: service.spec.name }))),
    steps: [{ service: held.spec.name, removes: false, forces: false, run_skipped: false }],
    rollsBackOnFailure: false,
  };
}

const findStoredLogin = (view: StoreView, name: string): string =>
  view.services.byName(name)?.spec.task_template.container_spec.pull_options?.registry_auth ?? '';

export interface CopyUpgradePlan {
  /** The networks, secrets and configs that only the new version needs. */
  creations: StoreChange[];
  variables: SetManifest['variables'];
  /** The copy's services that the change creates or updates, in the order of its steps. */
  services: Service[];
  request: DeployStackRequest;
}

/** Plans the same deploy for the copy. Scheduled jobs are left out: their copies have no schedule, and would run. */
export function planCopyUpgrade(
  context: ReconcileContext,
  { manifest: original, steps, rollsBackOnFailure }: RehearsedChange,
  { stack, requestId }: { stack: string; requestId: string },
  binds: BindKinds,
): CopyUpgradePlan {
  const unscheduled = { ...original, services: original.services.filter(({ spec }) => spec.schedule === '') };
  const { manifest } = toCopyManifest(unscheduled, stack, false, binds);
  const objects = new RestoreObjectPlan(context, stack, manifest);
  const updates = steps.flatMap((step) => {
    const service = step.removes ? undefined : manifest.services.find(({ id }) => id === step.service);
    return service ? { step, service: { ...service, spec: objects.resolve(service.spec) } } : [];
  });
  const request = getCodec<object, DeployStackRequest>('DeployStackRequest').canonical({
    stack,
    id: requestId,
    follows: findLastRequestedRevision(context.view.stackRevisions.byStack(stack))?.request_id ?? '',
    remove_services: steps.flatMap(({ service, removes }) =>
      removes ? toCopyName(service, original.set.stack, stack) : [],
    ),
    services: updates.map(({ step: { forces, run_skipped }, service: { spec } }) => ({ spec, forces, run_skipped })),
    rollback_on_failure: rollsBackOnFailure,
    timeout: millisToNanos(limits.set_start_ms + limits.first_start_ms),
    skip_backup: true,
    // The original's deploy has passed these checks, or has the user's consent.
    ...encodeConsent(ANY_DATA_CONSENT),
  });
  const services = updates.map(({ service }) => service);
  return { creations: objects.creations, variables: objects.variables, services, request };
}

/** Returns the writes that store the copy's deploy, and its revision. Null if it would change nothing. */
export function buildCopyDeploy(
  context: ReconcileContext,
  { request, services }: CopyUpgradePlan,
  author: string,
): { changes: StoreChange[]; revision: StackRevision } | null {
  const { changes, requested, isStored } = acceptDeploy(context, request, { author });
  if (!isStored) return null;
  const revision = { ...requested, confinements: { ...requested.confinements, ...collectConfinements(services) } };
  return {
    changes: changes.map((change) => (change.object === requested ? writeRevision('create', revision) : change)),
    revision,
  };
}
