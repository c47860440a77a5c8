/**
 * The last steps of `service create` and `service update`, after the flags have been applied to a draft of the
 * specification.
 */
import type { SkipBackupOption } from '../../../client/skip-backup.js';
import { forecastServiceChange } from '../../../model/disruption/forecasts.js';
import { withAllRoutes } from '../../../model/route/service-routes.js';
import { computeLabeledFields } from '../../../model/service/field-labels.js';
import { collectWarnings } from '../../../model/warnings/rules.js';
import type { Warning } from '../../../model/warnings/warning.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import type { ConsentOptions } from '../../../model/questions/consent.js';
import type { App } from '../../app.js';
import { createClusterContext } from '../../cluster-client.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import type { ServiceDraft } from '../../flags/draft.js';
import { waitForConvergence, type WaitFlags } from '../await-services.js';
import { announceDowntimes } from '../downtime.js';
import { runWithConsentPrompts } from '../consent.js';
import { printRouteStatus } from '../route/print-status.js';
import { prepareImage, resolveReferences, type ImageFlags } from './prepare.js';
import { resolveNetworks } from './resolve-networks.js';
import { printWarning } from '../../render/warning.js';

interface Submission {
  draft: ServiceDraft;
  /** The service to update. Undefined if the command creates a service. */
  current?: Service;
  /** Sends the specification with the user's consents, and returns the stored service. */
  send: (spec: ServiceSpec, consent: ConsentOptions) => Promise<Service>;
  /** The name to print instead of the service's id. */
  ref?: string;
}

/**
 * Normalizes the draft's reverse proxy routes, resolves the names of its secrets, configs, networks and image, prints
 * warnings, sends the specification, and waits until the service has converged.
 */
export async function submitService(
  app: App,
  { draft, current, send, ref }: Submission,
  flags: WaitFlags & ImageFlags & ConsentOptions & SkipBackupOption,
): Promise<ExitCode> {
  const { spec } = draft;
  const warn = (warnings: readonly Warning[]): void => warnings.forEach((warning) => printWarning(app.io, warning));
  spec.routes = withAllRoutes(spec).routes;
  Object.assign(spec, computeLabeledFields(spec, current?.spec ?? null));
  const context = createClusterContext(app);
  await resolveReferences(app, spec);
  await resolveNetworks(app, draft);
  const imageWarnings = await prepareImage(app, spec, flags);
  const change = { spec, before: current?.spec ?? null };
  const warnings = await collectWarnings({ services: [change], skipsBackup: flags.skipBackup }, context);
  announceDowntimes(app, await forecastServiceChange(context, { ...change, skipsBackup: flags.skipBackup }));
  warn(warnings.map(({ text }) => text));
  const stored = await runWithConsentPrompts(app, flags, (consent) => send(spec, consent));
  warn([...draft.warnings, ...imageWarnings]);
  const [id, name] = [stored.id, stored.spec.name];
  app.io.out(`${ref ?? id}\n`);
  const code = await waitForConvergence(app, { services: [{ id, name }], hint: `swarm service ps ${name}` }, flags);
  const hasNewRoutes = !isSameMessage(stored.spec.routes, current?.spec.routes ?? []);
  if (code === exitCodes.done && hasNewRoutes && !flags.quiet) await printRouteStatus(app, [stored.spec]);
  return code;
}
