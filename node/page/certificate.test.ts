import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { createSecureContext } from 'node:tls';
import { DAY, SimClock } from '../../lib/clock.js';
import { SeededRandom } from '../../lib/random.js';
import { createPlaceholderCertificate, type WebUiKeyPair } from '../../manager/access/roles/web-ui-certificates.js';
import { createFileRefresher, createSwarmCaRefresher } from './certificate.js';

test("page certificate: one's own is read again, but not used while only one of its files is new", async (t) => {
  const dir = await mkdtemp(join(tmpdir(), 'page-'));
  t.after(() => rm(dir, { recursive: true }));
  const paths = { cert: join(dir, 'cert.pem'), key: join(dir, 'key.pem') };
  const renewal = createFileRefresher(paths);
  const used: WebUiKeyPair[] = [];
  const look = () => renewal([], (pair) => void (createSecureContext(pair), used.push(pair)));
  const surroundings = { clock: new SimClock(), random: new SeededRandom(1) };
  const pairs = await Promise.all([1, 2].map(() => createPlaceholderCertificate(['a.test'], surroundings)));
  for (const { cert, key } of pairs) {
    for (const partly of ['', cert]) {
      await writeFile(paths.cert, partly);
      await assert.rejects(look(), { code: 'PAGE_CERTIFICATE' });
    }
    await writeFile(paths.key, key);
    await look();
    await look();
  }
  assert.deepEqual(used, pairs);
});

test("page certificate: the swarm's is renewed for a new name, a new root or its age, and outlasts the manager", async () => {
  const clock = new SimClock();
  const source = { issuer: 'first', issue: () => Promise.resolve({ cert: source.issuer, key: '' }) };
  let hasManager = true;
  const renewal = createSwarmCaRefresher(() => (hasManager ? source : undefined), {
    clock,
    random: new SeededRandom(1),
  });
  const look = async (...names: string[]): Promise<string | undefined> => {
    let used: string | undefined;
    await renewal(names, ({ cert }) => (used = cert));
    return used;
  };
  assert.deepEqual([await look('a', 'b'), await look('a'), await look('a', 'c')], ['first', undefined, 'first']);
  source.issuer = 'second';
  assert.deepEqual([await look('a'), await look('a')], ['second', undefined]);
  await clock.advance(7 * 24 * 3_600_000);
  assert.equal(await look('a'), 'second');
  hasManager = false;
  assert.equal(await look('a'), undefined);
});

test('a certificate that was made while the clock was ahead is replaced', async () => {
  const clock = new SimClock(DAY);
  const renew = createSwarmCaRefresher(() => undefined, { clock, random: new SeededRandom(1) });
  let made = 0;
  for (const jump of [0, 0, -DAY / 8]) {
    clock.adjust(jump);
    await renew(['h1'], () => made++);
  }
  assert.equal(made, 2);
});
