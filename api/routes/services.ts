import { swarmError } from '../../lib/errors.js';
import { forecastServiceChange } from '../../model/disruption/forecasts.js';
import { describeDowntime } from '../../model/disruption/words.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeServiceSpec, sameMessage } from '../../proto/objects.js';
import { warningsAbout } from '../../model/warnings/rules.js';
import { withAllRoutes } from '../../model/route/service-routes.js';
import { createWithDefaultName } from '../../model/service/default-name.js';
import { beyondLimits } from '../../model/service/replica-limits.js';
import { stoppedNote } from '../../model/service/stopped.js';
import type { ServiceSpec } from '../../proto/types.js';
import { readBody, type Exchange, type Route } from '../exchange.js';
import { ok } from '../../engine/http/answer.js';
import { withNewerFields } from '../json/older-clients.js';
import { listedServiceJson, serviceJson } from '../../model/json/service.js';
import { readServiceSpec, readServiceUpdate, withOwnFields } from '../../model/json/service-spec.js';
import { filters, flag, versionOf } from '../../engine/http/query.js';
import { sendList } from '../send-list.js';

export const listServices: Route = async (exchange) => {
  const { reads, query, call, api } = exchange;
  const { services } = await reads().listServices({ filters: filters(query) }, call);
  return sendList(exchange, services, (service) => listedServiceJson(service, api, flag(query, 'status')));
};

export const inspectService: Route = async ({ reads, params, query, call, api }) => {
  const service = await reads().getService({ ref: params.id ?? '' }, call);
  return ok(serviceJson(service, { api, insertDefaults: flag(query, 'insertDefaults') }));
};

export const createService: Route = async (exchange) => {
  const spec = withRegistryAuth(exchange, readServiceSpec(await readBody(exchange)));
  const [cluster, call] = [exchange.cluster(), exchange.call];
  const {
    id: ID,
    spec: stored,
    stopped,
  } = await (spec.name ? cluster.createService({ spec }, call) : createWithDefaultName({ cluster, call }, spec));
  const Warnings = [...stopWarnings(stored, stopped), ...(await warningTexts(exchange, stored, null))];
  return { status: 201, body: { ID, ...(Warnings.length > 0 && { Warnings }) } };
};

export const updateService: Route = async (exchange) => {
  const { cluster, params, query, call } = exchange;
  const version = versionOf(query);
  const rollback = query.get('rollback') ?? '';
  if (!['', 'none', 'previous'].includes(rollback))
    throw swarmError('REQUEST_UNFIT', { field: 'rollback', value: rollback, expected: 'none or previous' });
  const from = query.get('registryAuthFrom') ?? '';
  if (!['', 'spec', 'previous-spec'].includes(from))
    throw swarmError('REQUEST_UNFIT', { field: 'registryAuthFrom', value: from, expected: 'spec or previous-spec' });
  const { id, spec: stored, previous_spec } = await cluster().getService({ ref: params.id ?? '' }, call);
  const read = readServiceUpdate(await readBody(exchange), stored, exchange.api);
  const asked = withOwnFields(withNewerFields(read, stored, exchange.api), stored);
  const wanted = makeServiceSpec(withRegistryAuth(exchange, asked));
  const next = rollback === 'previous' ? (previous_spec ?? stored) : withAllRoutes(wanted);
  const ofChange = await warningTexts(exchange, next, stored, rollback === 'previous');
  const { spec, stopped } = await cluster().updateService(
    {
      ref: id,
      version,
      spec: wanted,
      rollback: rollback === 'previous',
      registry_auth_from: from === 'previous-spec' ? 'previous_spec' : 'spec',
      note_reapplied: true,
    },
    call,
  );
  const warnings = [...stopWarnings(spec, stopped), ...scaleWarnings(wanted, spec), ...ofChange];
  return ok({ Warnings: warnings.length > 0 ? warnings : null });
};

export const removeService: Route = async ({ cluster, params, call }) => {
  await cluster().removeService({ ref: params.id ?? '' }, call);
  return ok();
};

/** Warns if the service is stopped. Docker's clients do not know that state, and would wait for the service's tasks. */
const stopWarnings = ({ name }: ServiceSpec, stopped: boolean): string[] =>
  stopped ? [`${stoppedNote([name])}. The change is stored, but no task runs it until then`] : [];

/** Warns if an autoscaled service got a different number of replicas than requested, because of its scaling limits. */
function scaleWarnings(asked: ServiceSpec, { name, mode }: ServiceSpec): string[] {
  const why = sameMessage(asked.mode, mode) ? undefined : beyondLimits(asked);
  return why === undefined ? [] : [`${name} has ${mode.replicated?.replicas} replicas: ${why}`];
}

async function warningTexts(
  { cluster, call }: Exchange,
  spec: ServiceSpec,
  before: ServiceSpec | null,
  isRollback = false,
): Promise<string[]> {
  const access = { cluster: cluster(), call };
  const warnings = await warningsAbout({ services: [{ spec, before }] }, access);
  // With any other update, Docker's users expect downtime, and their scripts do not expect a warning about it.
  const expectsNoGap = spec.routes.length > 0 || spec.update_config?.order === 'start_first';
  const downtimes = expectsNoGap ? await forecastServiceChange(access, { spec, before, isRollback }) : [];
  return [...downtimes.map(describeDowntime), ...warnings.map(({ text }) => text)];
}

/** Adds the credentials that the request contains. `e30=` is an empty object, and means that there are none. */
function withRegistryAuth({ request }: Exchange, spec: ServiceSpecInput): ServiceSpecInput {
  const header = request.headers['x-registry-auth'];
  const registry_auth = typeof header === 'string' && isAuth(header) ? header : '';
  const { task_template: template } = spec;
  const pull_options = registry_auth === '' ? null : { registry_auth };
  return { ...spec, task_template: { ...template, container_spec: { ...template?.container_spec, pull_options } } };
}

/** Whether the header contains credentials. Malformed credentials are ignored, as in Docker. */
function isAuth(text: string): boolean {
  try {
    const auth = JSON.parse(Buffer.from(text, 'base64url').toString()) as unknown;
    return typeof auth === 'object' && auth !== null && Object.keys(auth).length > 0;
  } catch {
    return false;
  }
}
