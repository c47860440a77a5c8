import type { Millis } from '../../../lib/clock.js';
import { hasCode, getErrorMessage } from '../../../lib/errors.js';
import { forEachInSteps, mapInSteps, type PausableWork } from '../../../lib/slices.js';
import { computeAddressUsage } from '../../../model/health/networks.js';
import { hasVirtualIps, usesMesh } from '../../../model/network/needs.js';
import { listFormerDockerServices } from '../../../model/revision/docker-services.js';
import { withAllRoutes } from '../../../model/route/service-routes.js';
import { toDataWarning } from '../../../model/warnings/data-directories.js';
import { selectWarnings } from '../../../model/warnings/risk.js';
import type { PreviewRequest } from '../../../proto/gen/swarm/v1/PreviewRequest.js';
import type { PreviewResponse } from '../../../proto/gen/swarm/v1/PreviewResponse.js';
import type { ServicePreview } from '../../../proto/gen/swarm/v1/ServicePreview.js';
import { makeNetwork, makeService, makeServiceSpec } from '../../../proto/objects.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import { findSharingProblems } from '../../rules/datasets/sharing-problems.js';
import { findDataRisks } from '../../rules/datasets/changes.js';
import { listSplitRisks } from '../../rules/datasets/split.js';
import { selectFurtherDowntimes } from '../../rules/disruption/upgrade-backup.js';
import { withRegistryCredentials } from '../../rules/specs/registry-auth.js';
import { withStoredIds } from '../../rules/validate/against-stored.js';
import { checkAttachable } from '../../rules/validate/attachments.js';
import { checkDependencyCycle } from '../../rules/validate/dependencies.js';
import { withNormalizedHostIps } from '../../rules/validate/endpoint.js';
import { checkNameFree } from '../../rules/validate/names.js';
import { checkNetworkFree, validateNetworkSpec } from '../../rules/validate/network-spec.js';
import { checkPorts } from '../../rules/validate/ports.js';
import { withServiceContext, specError } from '../../rules/validate/errors.js';
import { checkClusterRoutes } from '../../rules/validate/routes.js';
import { validateSpecWithoutReferences } from '../../rules/validate/service-spec.js';
import { checkClusterForStandby } from '../../rules/validate/standby.js';
import { checkVariables } from '../../rules/validate/variables.js';
import { checkBackupTargets } from '../../rules/validate/volumes.js';
import { listAutoRestoreWarnings } from '../../rules/volumes/auto-restore-warnings.js';
import { createStoreDraft } from '../../store/draft.js';
import { findPortConflict } from '../../store/ports.js';
import { findRouteConflict } from '../../store/routes.js';
import type { StoreView } from '../../store/types.js';
import { simulateChanges } from '../scheduler/preview.js';
import { previewAppUpgrades } from './app-upgrade-preview.js';
import { listSharedHostWarnings } from './shared-host-warnings.js';
import { listTmpfsWarnings } from './tmpfs-warnings.js';

/**
 * Predicts the effect of service specifications, and rejects them if applying them would fail. However, secrets,
 * configs and networks may be missing, since they may be created together with the services. The functions are
 * generators, which yield so that other work can run in between.
 */
export function* previewServiceChanges(
  view: StoreView,
  request: PreviewRequest,
  now: Millis,
): PausableWork<PreviewResponse> {
  // Networks that are being deleted cause no conflict, since a deploy waits until they are gone.
  const networks = [...view.networks.values()].filter(({ pending_delete: isDeleting }) => !isDeleting);
  for (const spec of request.networks) {
    const network = makeNetwork({ spec });
    try {
      validateNetworkSpec(network.spec);
      checkNetworkFree(view, network, networks);
    } catch (error) {
      throw hasCode(error, 'INVALID_SPEC')
        ? specError(`network ${network.spec.name}: ${getErrorMessage(error)}`)
        : error;
    }
    yield;
  }
  const runWithServiceNameInErrors = <T>({ name }: ServiceSpec, check: () => T): T =>
    request.specs.length > 1 ? withServiceContext(name, check) : check();
  /** The specifications, validated and in the form in which they would be stored. */
  const specs = yield* mapInSteps(request.specs, (input) => {
    const requested = withNormalizedHostIps(makeServiceSpec(input));
    const checked = runWithServiceNameInErrors(requested, () => {
      const spec = withAllRoutes(requested);
      validateSpecWithoutReferences(spec);
      checkBackupTargets(view, spec);
      checkVariables(view, spec);
      checkClusterForStandby(view, spec, view.services.byName(spec.name)?.spec);
      const withIds = withStoredIds(view, spec);
      checkAttachable(view, withIds);
      return withIds;
    });
    const stored = view.services.byName(requested.name);
    return stored ? withRegistryCredentials(checked, stored, 'spec') : checked;
  });
  const specsByName = new Map(specs.map((spec) => [spec.name, spec]));
  const removed = new Set(request.remove_services);
  const proposed: Service[] = [];
  for (const spec of specs) {
    // A port may move from a service that is updated or removed to another one in the same request.
    const isUnaffected = (other: Service): boolean =>
      !specsByName.has(other.spec.name) && !removed.has(other.spec.name);
    runWithServiceNameInErrors(spec, () => checkPorts(view, { id: '', spec }, isUnaffected));
    const stored = view.services.byName(spec.name);
    const service = { ...makeService({ id: stored?.id ?? spec.name, endpoint: stored?.endpoint ?? null }), spec };
    const others = specs.filter((other) => other !== spec).map((other) => ({ spec: other }));
    if (!stored)
      checkNameFree(
        'service',
        [...others, ...[...view.services.byCaselessName(spec.name)].filter(isUnaffected)],
        spec.name,
      );
    const conflict = findPortConflict(service, () => proposed);
    if (conflict) throw conflict;
    proposed.push(service);
    yield;
  }
  yield* checkRouteClaims(view, proposed, removed, runWithServiceNameInErrors);
  checkClusterRoutes(view, { specs, removed: request.remove_services }, now);
  for (const spec of specs)
    checkDependencyCycle(spec, (name) => specsByName.get(name) ?? view.services.byName(name)?.spec);
  const docker_services = request.is_rollback ? listFormerDockerServices(view.stackRevisions, specs) : [];
  const change = { ...request, specs, orphans: request.orphans?.values ?? [], docker_services };
  const { services, downtimes } = yield* simulateChanges(view, change, now);
  const sharingProblems = yield* findSharingProblems(view, change);
  const { questions, warnings } = findDataRisks({ view, now }, change);
  const app_upgrade = previewAppUpgrades({ view, now }, { ...request, specs });
  return {
    services,
    downtimes: [...selectFurtherDowntimes(app_upgrade?.backup?.downtimes ?? [], downtimes), ...downtimes],
    app_upgrade,
    questions,
    data_problems: [
      ...sharingProblems,
      ...warnings,
      ...selectWarnings(listSplitRisks(view, change)).map(toDataWarning),
      ...listSharedHostWarnings(view, change).map(toDataWarning),
      ...listTmpfsWarnings(view, { ...request, specs }),
      ...listAutoRestoreWarnings(view, specs),
    ],
    ingress_addresses_missing: yield* countMissingIngressAddresses(view, specs, services),
  };
}

/**
 * Throws if two services claim the same HTTP route (host and path). A route may move from a service that is updated or
 * removed to another one in the same request.
 */
function* checkRouteClaims(
  view: StoreView,
  proposed: readonly Service[],
  removed: ReadonlySet<string>,
  runWithServiceNameInErrors: (spec: ServiceSpec, check: () => void) => void,
): PausableWork {
  const { services } = createStoreDraft(view);
  for (const name of removed) services.remove(view.services.byName(name)?.id ?? '');
  for (const service of proposed) services.put(service);
  yield* forEachInSteps(proposed, (service) =>
    runWithServiceNameInErrors(service.spec, () => {
      const conflict = findRouteConflict(service, view.services.get(service.id), services);
      if (conflict) throw conflict;
    }),
  );
}

/**
 * Returns how many addresses the ingress network would lack. `previews` has one entry for each of `specs`, and then
 * those of removed services.
 */
function* countMissingIngressAddresses(
  view: StoreView,
  specs: readonly ServiceSpec[],
  previews: readonly ServicePreview[],
): PausableWork<number> {
  let needed = 0;
  for (const [index, { name, created_tasks, restarted_task_ids, stopped_tasks }] of previews.entries()) {
    const [spec, storedSpec] = [specs[index], view.services.byName(name)?.spec];
    if (spec && usesMesh(spec)) needed += created_tasks + countVirtualIps(spec);
    if (storedSpec && usesMesh(storedSpec))
      needed -= restarted_task_ids.length + stopped_tasks + countVirtualIps(storedSpec);
  }
  if (needed <= 0) return 0;
  const usage = (yield* computeAddressUsage(view)).find(({ network }) => network.spec.ingress);
  return usage ? Math.max(0, usage.used + needed - usage.total) : 0;
}

const countVirtualIps = ({ endpoint_spec }: ServiceSpec): number => Number(hasVirtualIps(endpoint_spec));
