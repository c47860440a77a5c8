import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';

export interface Asked {
  method: string;
  url: URL;
  headers: IncomingHttpHeaders;
  body: unknown;
}
/** A body that is a string is sent as it is. */
export type Answer = [status: number, body: unknown, headers?: Record<string, string>];

/** Serves on loopback until the test ends. Returns its URL. */
export async function serveJson(t: TestContext, answer: (asked: Asked) => Answer | Promise<Answer>): Promise<string> {
  const server = createServer((request, reply) => {
    void text(request).then(async (sent) => {
      const { method = '', url = '', headers } = request;
      const asked = {
        method,
        url: new URL(url, 'http://127.0.0.1'),
        headers,
        body: (sent && JSON.parse(sent)) as unknown,
      };
      const [status, body, more] = await answer(asked);
      reply.writeHead(status, more).end(typeof body === 'string' ? body : JSON.stringify(body));
    });
  });
  t.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
