import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import test, { type TestContext } from 'node:test';
import { limits } from '../../lib/limits.js';
import { imageEngines } from './engines.js';

const build = { platform: { os: 'linux', architecture: 'amd64', variant: '' }, isDefault: true, isPacked: false };
const COPY = { image: 'web', build, from: 'm', to: 'w' };

/** One server stands for all nodes. `answers`: by path, without version and query. Other requests get 404. */
async function setUp(t: TestContext, answers: Record<string, string>) {
  const uploads: string[] = [];
  const server = createServer((request, response) => {
    const answer = answers[request.url?.replace(/^\/v[\d.]+|\?.*/g, '') ?? ''];
    void text(request).then((body) => {
      if (body !== '') uploads.push(body);
      response.writeHead(answer === undefined ? 404 : 200).end(answer);
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close().closeAllConnections());
  const { port } = server.address() as AddressInfo;
  const noted: string[] = [];
  const dial = () => Promise.resolve(connect(port, '127.0.0.1'));
  return { uploads, noted, engines: imageEngines(dial, ({ images }) => noted.push(...images)) };
}

test('image engines: a copy has the archive of one tag, and counts only if the image is there afterwards', async (t) => {
  const answers: Record<string, string> = { '/images/web%3Alatest/get': 'the archive', '/images/load': '{}' };
  const { engines, uploads, noted } = await setUp(t, answers);
  await assert.rejects(engines.copy(COPY, t.signal), { code: 'IMAGE_NOT_FOUND' });
  answers['/images/web/json'] = '{}';
  await engines.copy(COPY, t.signal);
  assert.deepEqual(uploads, ['the archive', 'the archive']);
  answers['/images/load'] = '{"stream":"Error unpacking image web:latest: no space left\\n"}';
  await assert.rejects(engines.copy(COPY, t.signal), /no space left/);
  assert.deepEqual(noted, ['web']);
});

test('image engines: an answer that is too long is refused', async (t) => {
  const { engines } = await setUp(t, { '/images/web/json': ' '.repeat(limits.image_answer_bytes_max) + '{}' });
  assert.deepEqual(await engines.inspect('w', ['db'], t.signal), ['missing']);
  await assert.rejects(engines.inspect('w', ['web'], t.signal), { code: 'ENGINE_REFUSED' });
});
