/** `/secrets` and `/configs`. */
import { hasCode } from '../../lib/errors.js';
import type { Listing } from '../../lib/listing.js';
import { fromApiJson } from '../../proto/api-json-read.js';
import { dockerJson } from '../../model/json/docker-json.js';
import type { ConfigSpecInput } from '../../proto/gen/swarm/v1/ConfigSpec.js';
import type { SecretSpecInput } from '../../proto/gen/swarm/v1/SecretSpec.js';
import { makeConfig, makeSecret } from '../../proto/objects.js';
import type { Config } from '../../proto/types.js';
import { readBody, type Exchange, type Route } from '../exchange.js';
import { ok } from '../../engine/http/answer.js';
import { filters, versionOf } from '../../engine/http/query.js';
import { sendList } from '../send-list.js';

const refOf = (params: Readonly<Record<string, string>>) => ({ ref: params.id ?? '' });

/** Some clients send the filter `names` instead of `name`. */
function payloadFilters(query: URLSearchParams) {
  const { names, ...wanted } = filters(query);
  return { filters: names ? { ...wanted, name: names } : wanted };
}

export const listSecrets: Route = async (exchange) => {
  const { reads, query, call } = exchange;
  const { secrets } = await reads().listSecrets(payloadFilters(query), call);
  return sendList(exchange, secrets, dockerJson);
};

export const inspectSecret: Route = async ({ reads, params, call }) =>
  ok(dockerJson(await reads().getSecret(refOf(params), call)));

export const createSecret: Route = async (exchange) => {
  const { spec } = makeSecret({ spec: fromApiJson<SecretSpecInput>('SecretSpec', await readBody(exchange)) });
  const { id: ID } = await exchange.cluster().createSecret({ spec }, exchange.call);
  return { status: 201, body: { ID } };
};

export const updateSecret: Route = async (exchange) => {
  const { cluster, params, query, call } = exchange;
  const version = versionOf(query);
  const { spec } = makeSecret({ spec: fromApiJson<SecretSpecInput>('SecretSpec', await readBody(exchange)) });
  await cluster().updateSecret({ ...refOf(params), version, spec }, call);
  return ok();
};

export const removeSecret: Route = async ({ cluster, params, call }) => {
  await cluster().removeSecret({ ...refOf(params), when_unused: true }, call);
  return { status: 204 };
};

/** The list contains the data, as in Docker, since proxies read their configuration from it. */
export const listConfigs: Route = async (exchange) => {
  const { reads, query, call } = exchange;
  const { configs } = await reads().listConfigs({ ...payloadFilters(query), with_data: true }, call);
  return sendList(exchange, withData(exchange, configs), dockerJson);
};

/**
 * Fetches the data that an older manager leaves out of its list. Empty data means that it was left out, since no stored
 * config is empty.
 */
async function* withData({ reads, call }: Exchange, configs: Listing<Config>): AsyncGenerator<Config> {
  for await (const config of configs) {
    try {
      yield config.spec.data.length > 0 ? config : await reads().getConfig({ ref: config.id }, call);
    } catch (error) {
      if (!hasCode(error, 'NOT_FOUND')) throw error; // it was removed meanwhile
    }
  }
}

export const inspectConfig: Route = async ({ reads, params, call }) =>
  ok(dockerJson(await reads().getConfig(refOf(params), call)));

export const createConfig: Route = async (exchange) => {
  const { spec } = makeConfig({ spec: fromApiJson<ConfigSpecInput>('ConfigSpec', await readBody(exchange)) });
  const { id: ID } = await exchange.cluster().createConfig({ spec }, exchange.call);
  return { status: 201, body: { ID } };
};

export const updateConfig: Route = async (exchange) => {
  const { cluster, params, query, call } = exchange;
  const version = versionOf(query);
  const { spec } = makeConfig({ spec: fromApiJson<ConfigSpecInput>('ConfigSpec', await readBody(exchange)) });
  await cluster().updateConfig({ ...refOf(params), version, spec }, call);
  return ok();
};

export const removeConfig: Route = async ({ cluster, params, call }) => {
  await cluster().removeConfig({ ...refOf(params), when_unused: true }, call);
  return { status: 204 };
};
