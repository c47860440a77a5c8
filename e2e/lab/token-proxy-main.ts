/**
 * Serves a registry by HTTPS, to clients that have fetched a token, as Docker Hub and Harbor do. Usage: FOLDER ADDRESS
 * REGISTRY. The folder has the certificate.
 */
import { readFileSync } from 'node:fs';
import { request as sendRequest } from 'node:http';
import { createServer } from 'node:https';
import { join } from 'node:path';

const [folder = '', address = '', registry = ''] = process.argv.slice(2);
const TOKEN = 'for-everybody';

const certificate = { key: readFileSync(join(folder, 'key.pem')), cert: readFileSync(join(folder, 'cert.pem')) };
createServer(certificate, (request, response) => {
  const { method, url = '', headers } = request;
  if (url.startsWith('/token')) return void response.end(JSON.stringify({ token: TOKEN, access_token: TOKEN }));
  if (headers.authorization !== `Bearer ${TOKEN}`)
    return void response.writeHead(401, { 'WWW-Authenticate': `Bearer realm="https://${address}/token"` }).end();
  const forwarded = sendRequest(`http://${registry}${url}`, { method, headers }, (answer) =>
    answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
  );
  request.pipe(forwarded.on('error', () => response.destroy()));
}).listen(Number(address.split(':')[1]));
