import { get } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import type { TLSSocket } from 'node:tls';

/*
 * `visitor.js SITE TEXT ADDRESS…` asks each address for the site until the answer is 200 with this text, and has the
 * site's own certificate. Prints "begun", and at the end the time.
 */

const PAUSE_MS = 25;
const [site = '', text = '', ...addresses] = process.argv.slice(2);

const serves = (host: string): Promise<boolean> =>
  new Promise((resolve) => {
    const request = get({ host, headers: { host: site }, rejectUnauthorized: false, agent: false }, (response) => {
      const { socket, statusCode } = response;
      const isOwn = (socket as TLSSocket).getPeerX509Certificate()?.checkHost(site) !== undefined;
      let body = '';
      response.on('data', (chunk: Buffer) => (body += chunk.toString()));
      response.on('end', () => resolve(isOwn && statusCode === 200 && body.startsWith(text)));
    });
    request.on('error', () => resolve(false));
  });

console.log('begun');
for (const address of addresses) while (!(await serves(address))) await sleep(PAUSE_MS);
console.log(Date.now());
