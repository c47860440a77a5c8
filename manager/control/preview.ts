import type { Millis } from '../../lib/clock.js';
import { hasCode, messageOf } from '../../lib/errors.js';
import { mapInSteps, type Steps } from '../../lib/slices.js';
import type { PreviewRequest } from '../../proto/gen/swarm/v1/PreviewRequest.js';
import type { PreviewResponse } from '../../proto/gen/swarm/v1/PreviewResponse.js';
import { makeNetwork, makeService, makeServiceSpec } from '../../proto/objects.js';
import { preview } from '../scheduler/preview.js';
import type { Service, ServiceSpec } from '../../proto/types.js';
import { portConflict } from '../store/ports.js';
import type { StoreView } from '../store/types.js';
import { withCredentials } from './registry-auth.js';
import { checkAttachable, withNetworkIds } from './validate/attachments.js';
import { checkDependencyCycle } from './validate/dependencies.js';
import { withEveryAddress } from './validate/endpoint.js';
import { checkNameFree } from './validate/names.js';
import { checkNetworkFree, validateNetworkSpec } from './validate/network-spec.js';
import { checkPorts } from './validate/ports.js';
import { ofService, problem } from './validate/problem.js';
import { validateSelf } from './validate/service-spec.js';
import { checkTargetsExist } from './validate/volumes.js';

/**
 * Predicts the effect of the specifications. It refuses them as applying them would. But secrets, configs and networks
 * may be missing, since they may be created together with the services.
 */
export function* previewOf(view: StoreView, request: PreviewRequest, now: Millis): Steps<PreviewResponse> {
  // A deployment waits until the others have disappeared.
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
    const spec = withEveryAddress(makeServiceSpec(input));
    const checked = named(spec, () => {
      validateSelf(spec);
      checkTargetsExist(view, spec);
      const withIds = withNetworkIds(view, spec);
      checkAttachable(view, withIds);
      return withIds;
    });
    const stored = view.services.byName(spec.name);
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
  for (const spec of specs) checkDependencyCycle(spec, (name) => wanted.get(name) ?? view.services.byName(name)?.spec);
  return yield* preview(view, { ...request, specs }, now);
}
