/** Turns the requests for a preview and for a deploy into the same input for the rules. */
import { toVariableValues } from '../../../model/questions/database-passwords.js';
import type { ChangeProposal } from '../../../model/questions/proposal.js';
import { withAllRoutes } from '../../../model/route/service-routes.js';
import type { DeployStackRequest } from '../../../proto/gen/swarm/v1/DeployStackRequest.js';
import type { PreviewRequest } from '../../../proto/gen/swarm/v1/PreviewRequest.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeServiceSpec } from '../../../proto/objects.js';
import { withServiceContext } from '../../rules/validate/errors.js';
import type { StoreView } from '../../store/types.js';

const compareWithStored = (view: StoreView, specs: readonly ServiceSpecInput[]): ChangeProposal['services'] =>
  specs.map(makeServiceSpec).map((spec) => ({
    spec: withServiceContext(spec.name, () => withAllRoutes(spec)),
    before: view.services.byName(spec.name)?.spec ?? null,
  }));

export const toPreviewProposal = (view: StoreView, request: PreviewRequest): ChangeProposal => ({
  services: compareWithStored(view, request.specs),
  removed: request.remove_services,
  unstored: request.unstored,
  isRollback: request.is_rollback ?? false,
  skipsBackup: request.skip_backup ?? false,
  ...(request.stack !== undefined && {
    deploy: {
      stack: request.stack,
      orphans: request.orphans?.values ?? [],
      sources: request.sources ?? null,
    },
  }),
});

export const toDeployProposal = (view: StoreView, request: DeployStackRequest): ChangeProposal => ({
  services: compareWithStored(
    view,
    request.services.flatMap(({ spec }) => spec ?? []),
  ),
  removed: request.remove_services,
  unstored: { variables: toVariableValues(request.set_variables), secrets: {} },
  isRollback: request.restores !== 0,
  skipsBackup: request.skip_backup ?? false,
  deploy: {
    stack: request.stack,
    orphans: listOrphans(view, request),
    sources: request.sources,
  },
});

function listOrphans(view: StoreView, request: DeployStackRequest): string[] {
  const { stack, services, remove_services, inactive_services } = request;
  const named = [...services.map(({ spec }) => spec?.name), ...remove_services, ...(inactive_services?.values ?? [])];
  return Array.from(view.services.byStack(stack), ({ spec }) => spec.name).filter((name) => !named.includes(name));
}
