/** Docker API handlers for `/services`. */
import { swarmError } from '../../lib/errors.js';
import { forecastServiceChange } from '../../model/disruption/forecasts.js';
import { describeDowntimes } from '../../model/disruption/format.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeServiceSpec, isSameMessage } from '../../proto/objects.js';
import { watchForPauses } from '../../model/follow/pause.js';
import { STACK_LABEL } from '../../model/labels.js';
import type { ProposedChanges, WarningRuleAccess } from '../../model/warnings/proposal.js';
import { collectWarnings } from '../../model/warnings/rules.js';
import { withAllRoutes } from '../../model/route/service-routes.js';
import { createWithDefaultName } from '../../model/service/default-name.js';
import { computeLabeledFields } from '../../model/service/field-labels.js';
import { toDockerSyntax } from '../../model/service/label-settings.js';
import { findReplicaLimitProblem } from '../../model/service/replica-limits.js';
import { describeStoppedServices } from '../../model/service/stopped.js';
import type { ServiceSpec } from '../../proto/types.js';
import { withSwarmCommand } from '../advice.js';
import { readBody, type ApiExchange, type RouteHandler } from '../exchange.js';
import { createOkResponse } from '../../engine/http/response.js';
import { withNewerFields } from '../json/older-clients.js';
import { toListedServiceJson, toServiceJson } from '../../model/json/service.js';
import { parseServiceSpec, parseServiceUpdate, withStoredExtensions } from '../../model/json/service-spec.js';
import { parseFilters, parseFlag, parseObjectVersion } from '../../engine/http/query.js';
import { sendList } from '../send-list.js';

export const listServices: RouteHandler = async (exchange) => {
  const { reads, query, call, api } = exchange;
  const { services } = await reads().listServices({ filters: parseFilters(query) }, call);
  return sendList(exchange, services, (service) => toListedServiceJson(service, api, parseFlag(query, 'status')));
};

export const inspectService: RouteHandler = async ({ reads, params, query, call, api }) => {
  const service = await reads().getService({ ref: params.id ?? '' }, call);
  return createOkResponse(toServiceJson(service, { api, insertDefaults: parseFlag(query, 'insertDefaults') }));
};

export const createService: RouteHandler = async (exchange) => {
  const spec = withLabeledFields(withRegistryAuth(exchange, parseServiceSpec(await readBody(exchange))), null);
  const [cluster, call] = [exchange.cluster(), exchange.call];
  const listNewPauses = watchStackForPause(exchange, spec.labels[STACK_LABEL]);
  const fields = { docker_semantics: true };
  const {
    id: ID,
    spec: stored,
    stopped,
  } = await withSwarmCommand('create', spec, () =>
    spec.name
      ? cluster.createService({ ...fields, spec }, call)
      : createWithDefaultName({ cluster, call }, spec, fields),
  );
  const Warnings = [
    ...listStopWarnings(stored, stopped),
    ...(await listSpecWarnings(exchange, stored, null)),
    ...(await listNewPauses()),
  ];
  return { status: 201, body: { ID, ...(Warnings.length > 0 && { Warnings }) } };
};

/**
 * Updates or rolls back a service. Options that the client cannot know keep their stored values: our extensions of
 * Docker's service spec, and options that are newer than the client's API version.
 *
 * `withAllRoutes` adds the reverse proxy's HTTP routes that a service label defines, as the managers will do when they
 * store the spec. `note_reapplied` makes the managers record even an update that changes nothing, since Docker's
 * clients check the service afterwards for a sign of the update.
 */
export const updateService: RouteHandler = async (exchange) => {
  const { cluster, params, query, call } = exchange;
  const version = parseObjectVersion(query);
  const rollback = query.get('rollback') ?? '';
  if (!['', 'none', 'previous'].includes(rollback))
    throw swarmError('REQUEST_UNFIT', { field: 'rollback', value: rollback, expected: 'none or previous' });
  const authSource = query.get('registryAuthFrom') ?? '';
  if (!['', 'spec', 'previous-spec'].includes(authSource))
    throw swarmError('REQUEST_UNFIT', {
      field: 'registryAuthFrom',
      value: authSource,
      expected: 'spec or previous-spec',
    });
  const { id, spec: stored, previous_spec } = await cluster().getService({ ref: params.id ?? '' }, call);
  const parsed = parseServiceUpdate(await readBody(exchange), stored, exchange.api);
  const requested = withStoredExtensions(withNewerFields(parsed, stored, exchange.api), stored);
  const desired = withLabeledFields(withRegistryAuth(exchange, requested), stored);
  const resultingSpec = rollback === 'previous' ? (previous_spec ?? stored) : withAllRoutes(desired);
  const listNewPauses = watchStackForPause(exchange, stored.labels[STACK_LABEL]);
  const changeWarnings = await listSpecWarnings(exchange, resultingSpec, stored, rollback === 'previous');
  const { spec, stopped } = await withSwarmCommand(rollback === 'previous' ? 'rollback' : 'update', stored, () =>
    cluster().updateService(
      {
        ref: id,
        version,
        spec: desired,
        rollback: rollback === 'previous',
        registry_auth_from: authSource === 'previous-spec' ? 'previous_spec' : 'spec',
        note_reapplied: true,
      },
      call,
    ),
  );
  const warnings = [
    ...listStopWarnings(spec, stopped),
    ...listScaleWarnings(desired, spec),
    ...changeWarnings,
    ...(await listNewPauses()),
  ];
  return createOkResponse({ Warnings: warnings.length > 0 ? warnings : null });
};

export const removeService: RouteHandler = async ({ cluster, params, call }) => {
  await cluster().removeService({ ref: params.id ?? '' }, call);
  return createOkResponse();
};

function withLabeledFields(requested: ServiceSpecInput, stored: ServiceSpec | null): ServiceSpec {
  const spec = makeServiceSpec(requested);
  return { ...spec, ...computeLabeledFields(spec, stored) };
}

/** Only the answers to a creation and an update have room for a warning. */
const watchStackForPause = ({ cluster, call }: ApiExchange, stack: string | undefined): (() => Promise<string[]>) =>
  watchForPauses(async () => (stack ? (await cluster().listStackFollows({ stack }, call)).follows : []));

/**
 * Warns if a user has stopped the service, so that it runs no tasks. Docker's clients do not know that state, and would
 * wait for the service's tasks.
 */
const listStopWarnings = ({ name }: ServiceSpec, stopped: boolean): string[] =>
  stopped ? [`${describeStoppedServices([name])}. The change is stored, but no task runs it until then`] : [];

/** Warns if an autoscaled service got a different number of replicas than requested, because of its scaling limits. */
function listScaleWarnings(requested: ServiceSpec, { name, mode }: ServiceSpec): string[] {
  const reason = isSameMessage(requested.mode, mode) ? undefined : findReplicaLimitProblem(requested);
  return reason === undefined ? [] : [`${name} has ${mode.replicated?.replicas} replicas: ${reason}`];
}

async function listSpecWarnings(
  { cluster, call }: ApiExchange,
  spec: ServiceSpec,
  previousSpec: ServiceSpec | null,
  isRollback = false,
): Promise<string[]> {
  const access = { cluster: cluster(), call };
  const warnings = await listNewWarnings({ spec, before: previousSpec }, isRollback, access);
  // Downtime is only reported for a service with HTTP routes or `start_first`. With any other update, Docker's users
  // expect downtime, and their scripts do not expect a warning about it.
  const expectsNoDowntime = spec.routes.length > 0 || spec.update_config?.order === 'start_first';
  const downtimes = expectsNoDowntime
    ? await forecastServiceChange(access, { spec, before: previousSpec, isRollback })
    : [];
  return [...describeDowntimes(downtimes), ...warnings].map(toDockerSyntax);
}

/**
 * Docker prints nothing for a release, so a warning comes only with the change that causes it. The backup before an
 * upgrade is not announced: it is routine, and these clients have no flag that skips it.
 */
async function listNewWarnings(
  { spec, before }: ProposedChanges['services'][number],
  isRollback: boolean,
  access: WarningRuleAccess,
): Promise<string[]> {
  const listTexts = async (changes: ProposedChanges): Promise<string[]> =>
    (await collectWarnings(changes, access)).flatMap(({ topic, text }) => (topic === 'upgrades' ? [] : text));
  const texts = await listTexts({ services: [{ spec, before }], isRollback });
  if (!before || texts.length === 0) return texts;
  const standing = await listTexts({ services: [{ spec: before, before }] });
  return texts.filter((text) => !standing.includes(text));
}

/**
 * Adds the registry credentials of the request's `X-Registry-Auth` header. The value `e30=` is `{}` in base64, and
 * means that there are none.
 */
function withRegistryAuth({ request }: ApiExchange, spec: ServiceSpecInput): ServiceSpecInput {
  const header = request.headers['x-registry-auth'];
  const registry_auth = typeof header === 'string' && hasCredentials(header) ? header : '';
  const { task_template: template } = spec;
  const pull_options = registry_auth === '' ? null : { registry_auth };
  return { ...spec, task_template: { ...template, container_spec: { ...template?.container_spec, pull_options } } };
}

/** Whether the header contains credentials. Malformed credentials are ignored, as in Docker. */
function hasCredentials(text: string): boolean {
  try {
    const auth = JSON.parse(Buffer.from(text, 'base64url').toString()) as unknown;
    return typeof auth === 'object' && auth !== null && Object.keys(auth).length > 0;
  } catch {
    return false;
  }
}
