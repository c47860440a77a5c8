import type { Millis } from '../../../lib/clock.js';
import { hasCode, messageOf } from '../../../lib/errors.js';
import { eachInSteps, mapInSteps, type Steps } from '../../../lib/slices.js';
import { networkUses } from '../../../model/health/networks.js';
import { hasVirtualIps, usesMesh } from '../../../model/network/needs.js';
import { withAllRoutes } from '../../../model/route/service-routes.js';
import type { PreviewRequest } from '../../../proto/gen/swarm/v1/PreviewRequest.js';
import type { PreviewResponse } from '../../../proto/gen/swarm/v1/PreviewResponse.js';
import type { ServicePreview } from '../../../proto/gen/swarm/v1/ServicePreview.js';
import { makeNetwork, makeService, makeServiceSpec } from '../../../proto/objects.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import { findDataProblems } from '../../rules/directories/problems.js';
import { withCredentials } from '../../rules/specs/registry-auth.js';
import { withStoredIds } from '../../rules/validate/against-stored.js';
import { checkAttachable } from '../../rules/validate/attachments.js';
import { checkDependencyCycle } from '../../rules/validate/dependencies.js';
import { withEveryAddress } from '../../rules/validate/endpoint.js';
import { checkNameFree } from '../../rules/validate/names.js';
import { checkNetworkFree, validateNetworkSpec } from '../../rules/validate/network-spec.js';
import { checkPorts } from '../../rules/validate/ports.js';
import { ofService, problem } from '../../rules/validate/problem.js';
import { checkSites } from '../../rules/validate/routes.js';
import { validateSelf } from '../../rules/validate/service-spec.js';
import { checkClusterForStandby } from '../../rules/validate/standby.js';
import { checkVariables } from '../../rules/validate/variables.js';
import { checkTargets } from '../../rules/validate/volumes.js';
import { draftOf } from '../../store/draft.js';
import { portConflict } from '../../store/ports.js';
import { routeConflict } from '../../store/routes.js';
import type { StoreView } from '../../store/types.js';
import { preview } from '../scheduler/preview.js';

/**
 * Predicts the effect of service specifications, and rejects them if applying them would fail. However, secrets,
 * configs and networks may be missing, since they may be created together with the services.
 */
export function* previewOf(view: StoreView, request: PreviewRequest, now: Millis): Steps<PreviewResponse> {
  // Networks that are being deleted cause no conflict, since a deploy waits until they are gone.
  const networks = [...view.networks.values()].filter(({ pending_delete: isGoing }) => !isGoing);
  for (const spec of request.networks) {
    const network = makeNetwork({ spec });
    try {
      validateNetworkSpec(network.spec);
      checkNetworkFree(view, network, networks);
    } catch (error) {
      throw hasCode(error, 'INVALID_SPEC') ? problem(`network ${network.spec.name}: ${messageOf(error)}`) : error;
    }
    yield;
  }
  const named = <T>({ name }: ServiceSpec, check: () => T): T =>
    request.specs.length > 1 ? ofService(name, check) : check();
  const specs = yield* mapInSteps(request.specs, (input) => {
    const asked = withEveryAddress(makeServiceSpec(input));
    const checked = named(asked, () => {
      const spec = withAllRoutes(asked);
      validateSelf(spec);
      checkTargets(view, spec);
      checkVariables(view, spec);
      checkClusterForStandby(view, spec, view.services.byName(spec.name)?.spec);
      const withIds = withStoredIds(view, spec);
      checkAttachable(view, withIds);
      return withIds;
    });
    const stored = view.services.byName(asked.name);
    return stored ? withCredentials(checked, stored, 'spec') : checked;
  });
  const wanted = new Map(specs.map((spec) => [spec.name, spec]));
  const removed = new Set(request.remove_services);
  const made: Service[] = [];
  for (const spec of specs) {
    // A port may move from a service that is updated or removed to another one in the same request.
    const stays = (other: Service): boolean => !wanted.has(other.spec.name) && !removed.has(other.spec.name);
    named(spec, () => checkPorts(view, { id: '', spec }, stays));
    const stored = view.services.byName(spec.name);
    const service = { ...makeService({ id: stored?.id ?? spec.name, endpoint: stored?.endpoint ?? null }), spec };
    const others = specs.filter((other) => other !== spec).map((other) => ({ spec: other }));
    if (!stored)
      checkNameFree('service', [...others, ...[...view.services.byCaselessName(spec.name)].filter(stays)], spec.name);
    const conflict = portConflict(service, () => made);
    if (conflict) throw conflict;
    made.push(service);
    yield;
  }
  yield* checkRouteClaims(view, made, removed, named);
  checkSites(view, { specs, removed: request.remove_services }, now);
  for (const spec of specs) checkDependencyCycle(spec, (name) => wanted.get(name) ?? view.services.byName(name)?.spec);
  const { services, downtimes } = yield* preview(view, { ...request, specs }, now);
  const data_problems = yield* findDataProblems({ view, now }, { ...request, specs });
  return {
    services,
    downtimes,
    data_problems,
    ingress_addresses_missing: yield* ingressShortage(view, specs, services),
  };
}

/** A route may move from a service that is updated or removed to another one in the same request. */
function* checkRouteClaims(
  view: StoreView,
  wanted: readonly Service[],
  removed: ReadonlySet<string>,
  named: (spec: ServiceSpec, check: () => void) => void,
): Steps {
  const { services } = draftOf(view);
  for (const name of removed) services.remove(view.services.byName(name)?.id ?? '');
  for (const service of wanted) services.put(service);
  yield* eachInSteps(wanted, (service) =>
    named(service.spec, () => {
      const conflict = routeConflict(service, view.services.get(service.id), services);
      if (conflict) throw conflict;
    }),
  );
}

/**
 * Returns how many addresses the ingress network would lack. `previews` has one entry for each of `specs`, and then
 * those of removed services.
 */
function* ingressShortage(
  view: StoreView,
  specs: readonly ServiceSpec[],
  previews: readonly ServicePreview[],
): Steps<number> {
  let needed = 0;
  for (const [at, { name, created_tasks, restarted_task_ids, stopped_tasks }] of previews.entries()) {
    const [spec, before] = [specs[at], view.services.byName(name)?.spec];
    if (spec && usesMesh(spec)) needed += created_tasks + ownAddresses(spec);
    if (before && usesMesh(before)) needed -= restarted_task_ids.length + stopped_tasks + ownAddresses(before);
  }
  if (needed <= 0) return 0;
  const use = (yield* networkUses(view)).find(({ network }) => network.spec.ingress);
  return use ? Math.max(0, use.used + needed - use.total) : 0;
}

const ownAddresses = ({ endpoint_spec }: ServiceSpec): number => Number(hasVirtualIps(endpoint_spec));
