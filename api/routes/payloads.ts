/**
 * Docker API handlers for `/secrets` and `/configs`. `cluster()` returns the managers' API, `reads()` its read-only
 * part, and `call` identifies the caller. Removals set `when_unused`: an object that no service uses any more is
 * deleted when the last task that has it has ended.
 */
import { fromApiJson } from '../../proto/api-json-read.js';
import { toDockerJson } from '../../model/json/docker-json.js';
import type { ConfigSpecInput } from '../../proto/gen/swarm/v1/ConfigSpec.js';
import type { SecretSpecInput } from '../../proto/gen/swarm/v1/SecretSpec.js';
import { makeConfig, makeSecret } from '../../proto/objects.js';
import { readBody, type RouteHandler } from '../exchange.js';
import { createOkResponse } from '../../engine/http/response.js';
import { parseFilters, parseObjectVersion } from '../../engine/http/query.js';
import { sendList } from '../send-list.js';

const toRefRequest = (params: Readonly<Record<string, string>>) => ({ ref: params.id ?? '' });

/** Some clients send the filter `names` instead of `name`. */
function parseListFilters(query: URLSearchParams) {
  const { names, ...otherFilters } = parseFilters(query);
  return { filters: names ? { ...otherFilters, name: names } : otherFilters };
}

export const listSecrets: RouteHandler = async (exchange) => {
  const { reads, query, call } = exchange;
  const { secrets } = await reads().listSecrets(parseListFilters(query), call);
  return sendList(exchange, secrets, toDockerJson);
};

export const inspectSecret: RouteHandler = async ({ reads, params, call }) =>
  createOkResponse(toDockerJson(await reads().getSecret(toRefRequest(params), call)));

export const createSecret: RouteHandler = async (exchange) => {
  const { spec } = makeSecret({ spec: fromApiJson<SecretSpecInput>('SecretSpec', await readBody(exchange)) });
  const { id: ID } = await exchange.cluster().createSecret({ spec }, exchange.call);
  return { status: 201, body: { ID } };
};

export const updateSecret: RouteHandler = async (exchange) => {
  const { cluster, params, query, call } = exchange;
  const version = parseObjectVersion(query);
  const { spec } = makeSecret({ spec: fromApiJson<SecretSpecInput>('SecretSpec', await readBody(exchange)) });
  await cluster().updateSecret({ ...toRefRequest(params), version, spec }, call);
  return createOkResponse();
};

export const removeSecret: RouteHandler = async ({ cluster, params, call }) => {
  await cluster().removeSecret({ ...toRefRequest(params), when_unused: true }, call);
  return { status: 204 };
};

/** The list contains the data, as in Docker, since proxies read their configuration from it. */
export const listConfigs: RouteHandler = async (exchange) => {
  const { reads, query, call } = exchange;
  const { configs } = await reads().listConfigs({ ...parseListFilters(query), with_data: true }, call);
  return sendList(exchange, configs, toDockerJson);
};

export const inspectConfig: RouteHandler = async ({ reads, params, call }) =>
  createOkResponse(toDockerJson(await reads().getConfig(toRefRequest(params), call)));

export const createConfig: RouteHandler = async (exchange) => {
  const { spec } = makeConfig({ spec: fromApiJson<ConfigSpecInput>('ConfigSpec', await readBody(exchange)) });
  const { id: ID } = await exchange.cluster().createConfig({ spec }, exchange.call);
  return { status: 201, body: { ID } };
};

export const updateConfig: RouteHandler = async (exchange) => {
  const { cluster, params, query, call } = exchange;
  const version = parseObjectVersion(query);
  const { spec } = makeConfig({ spec: fromApiJson<ConfigSpecInput>('ConfigSpec', await readBody(exchange)) });
  await cluster().updateConfig({ ...toRefRequest(params), version, spec }, call);
  return createOkResponse();
};

export const removeConfig: RouteHandler = async ({ cluster, params, call }) => {
  await cluster().removeConfig({ ...toRefRequest(params), when_unused: true }, call);
  return { status: 204 };
};
