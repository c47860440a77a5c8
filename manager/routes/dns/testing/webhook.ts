import type { TestContext } from 'node:test';
import type { RecordChange } from '../provider.js';
import { FakeProvider } from './fake-provider.js';
import { serveJson } from './json-server.js';

/** A webhook for example.com, as the guide describes it. Its refusals repeat the request, as careless ones do. */
export async function serveWebhook(t: TestContext, secret: string) {
  const zone = new FakeProvider();
  const tokens = new Set([secret]);
  const origin = await serveJson(t, async ({ url, headers: { authorization = '', host }, body }) => {
    const request = body as RecordChange & { zone: string; action: string };
    if (!tokens.has(authorization.replace('Bearer ', '')) || request.zone !== 'example.com')
      return [403, { error: `no ${authorization}\nat ${host}${url.pathname}` }];
    if (request.action === 'list') return [200, { records: await zone.list() }];
    return zone.change(request).then(
      () => [200, {}],
      (error: Error) => [422, { error: error.message }],
    );
  });
  return { zone, tokens, access: { provider: 'webhook', server: `${origin}/${secret}-path`, secret } as const };
}
