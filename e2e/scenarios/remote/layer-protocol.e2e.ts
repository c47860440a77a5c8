// Tier: promises
// Software: current
// Promise: Work from a laptop or a pipeline
// Failure: a pipeline names the layer of another stack, a layer arrives damaged, and a node joins late
import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { createReadStream, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import test from 'node:test';
import { gunzipSync, gzipSync } from 'node:zlib';
import { GZIP_MAGIC } from '../../../engine/archives/peek.js';
import { readImageArchive } from '../../../engine/images/archive.js';
import { computeContentDigest } from '../../../engine/images/content-digest.js';
import { imageArchive, inPieces, tarOf } from '../../../engine/testing/archives.js';
import { toContentTag } from '../../../model/image/built.js';
import type { NodeLoadResult } from '../../../model/image/layers.js';
import { containerdOn } from '../../lab/software.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';

const SETTINGS = { os: 'linux', architecture: process.arch.replace('x64', 'amd64'), config: { Env: ['PATH=/bin'] } };
const MB = 1e6;

const idOf = (layer: Buffer): string => `sha256:${createHash('sha256').update(layer).digest('hex')}`;
const layerOf = (name: string, content: string | Buffer): Promise<Buffer> => tarOf([{ name, content }]);

async function imageOf(stack: string, layers: Buffer[]) {
  const digest = await computeContentDigest(inPieces(await imageArchive('any:1', SETTINGS, layers), MB));
  const config = JSON.stringify({ ...SETTINGS, rootfs: { type: 'layers', diff_ids: layers.map(idOf) } });
  return { name: `swarm.internal/${stack}/web:${toContentTag(digest)}`, config, layers };
}
const isGzipped = (layer: Buffer): boolean => layer.subarray(0, GZIP_MAGIC.length).equals(GZIP_MAGIC);
type Image = Awaited<ReturnType<typeof imageOf>>;

test('layers: a manager takes each layer once, checks it, and gives nodes only what they lack', async (t) => {
  // With a newer engine, the workers have the containerd store, whichever store the manager has.
  const engines = containerdOn('h2', 'h3');
  const cluster = await Cluster.up(t, 3, 0, 0, engines);
  const { lab } = cluster;
  await lab.startSwarmd('h1', ['--api', ':2376']);
  await cluster.form(2, 1);
  const chapter = chapters(t);
  const dir = dirname(folder(t)('empty'));

  /** Returns the requests of somebody with these rights. */
  const holder = async (name: string, ...rights: string[]) => {
    const keys = (await cluster.swarm('access', 'add', name, ...rights, '--out', join(dir, name))).trim();
    const tls = ['--cacert', `${keys}/ca.pem`, '--cert', `${keys}/cert.pem`, '--key', `${keys}/key.pem`];
    const ask = (method: string, path: string, body: object): Promise<string> => {
      writeFileSync(join(dir, 'body'), Buffer.isBuffer(body) ? body : JSON.stringify(body));
      const sent = ['-X', method, '-H', 'Content-Type: application/json', '--data-binary', `@${join(dir, 'body')}`];
      return lab.must('h1', [
        'curl',
        '-sS',
        '--noproxy',
        '*',
        ...tls,
        ...sent,
        `https://${lab.address('h1')}:2376${path}`,
      ]);
    };
    const missing = async ({ name: image, layers }: Image): Promise<unknown> =>
      JSON.parse(await ask('POST', '/swarm/layers/missing', { image, layers: layers.map(idOf) }));
    const send = ({ name }: Image, layer: Buffer, gzipped: Buffer = gzipSync(layer)) =>
      ask('PUT', `/swarm/layers/${idOf(layer)}?image=${name}`, gzipped);
    const load = ({ name, config }: Image, hosts = ['h1', 'h2']) =>
      ask('POST', '/swarm/layers/load', { names: [{ name }], config, nodes: hosts.map((h) => cluster.node(h).id) });
    const preload = ({ name: image, config, layers }: Image, count = layers.length) =>
      ask('POST', '/swarm/layers/preload', { image, config, count, nodes: [cluster.node('h2').id] });
    /** Expects that the manager asks for these layers only. */
    const push = async (image: Image, lacking: Buffer[]): Promise<void> => {
      assert.deepEqual(await missing(image), { missing: lacking.map(idOf) });
      for (const layer of lacking) assert.equal((await send(image, layer)).trim(), '{}');
      const ends = (await load(image)).split('\n').filter(Boolean);
      const unfailed = ends.map((line) => JSON.parse(line) as NodeLoadResult).map(({ error }) => error);
      assert.deepEqual(unfailed, [undefined, undefined], ends.join());
    };
    return { ask, missing, send, preload, load, push };
  };
  const ci = await holder('ci', '--role', 'deploy', '--stack', 'shop');
  const ada = await holder('ada', '--role', 'admin');

  const received = async (host: string): Promise<number> =>
    Number(/eth0:\s*(\d+)/.exec(await lab.must(host, ['cat', '/proc/net/dev']))?.[1]);
  /** Returns the bytes that the host gets meanwhile. */
  const bytesTo = async (host: string, work: () => Promise<unknown>): Promise<number> => {
    const before = await received(host);
    await work();
    return (await received(host)) - before;
  };
  const read = (host: string, { name }: Image, file: string) =>
    lab.must(host, ['docker', 'run', '--rm', '--pull', 'never', '--network', 'none', name, 'cat', file]);
  const has = async (host: string, { name }: Image) => (await lab.must(host, ['docker', 'images', '-q', name])) !== '';

  await lab.must('h1', ['docker', 'save', '-o', join(dir, 'base.tar'), 'busybox']);
  const [saved] = await readImageArchive(createReadStream(join(dir, 'base.tar')), ({ content }) => buffer(content));
  // The containerd store exports layers in gzip.
  const base = (saved?.layers ?? assert.fail()).map((layer) => (isGzipped(layer) ? gunzipSync(layer) : layer));
  const large = await layerOf('large', Buffer.concat([randomBytes(5 * MB), Buffer.alloc(15 * MB)]));
  const secret = await layerOf('secret', 'of the bank');
  const line = (n: number) => layerOf('version', String(n));
  const [one, two, three] = [await line(1), await line(2), await line(3)];
  const shop = (top: Buffer) => imageOf('shop', [...base, large, top]);
  const [first, second, third] = [await shop(one), await shop(two), await shop(three)];
  const bank = await imageOf('bank', [...base, secret]);

  await chapter('an administrator does not send what the engine of the manager has', async () => {
    await ada.push(bank, [secret]);
    assert.equal(await read('h2', bank, '/secret'), 'of the bank');
  });

  await chapter('a node gets a first image compressed, and of the next only the changed layer', async () => {
    const whole = await bytesTo('h2', () => ci.push(first, [...base, large, one]));
    const changed = await bytesTo('h2', () => ci.push(second, [two]));
    t.diagnostic(`bytes to h2: ${whole} for the first image of ${large.length}, and ${changed} for the second`);
    assert.ok(whole > 5 * MB && whole < 8 * MB && changed < 0.2 * MB, `${whole}, ${changed}`);
    for (const host of ['h1', 'h2']) {
      assert.equal(await read(host, second, '/version'), '2');
      await lab.must(host, ['docker', 'save', '-o', '/run/saved.tar', second.name]); // no layer is only borrowed
    }
    assert.match(await cluster.swarm('timeline', 'shop'), new RegExp(`ci sent the image ${second.name} to h2`));
  });

  await chapter('a layer that a node has preloaded does not travel again', async () => {
    const early = await layerOf('early', randomBytes(MB));
    const image = await imageOf('shop', [...base, early, one]);
    await ci.send(image, early);
    const preloaded = await bytesTo('h2', () => ci.preload(image, base.length + 1));
    const rest = await bytesTo('h2', () => ci.push(image, []));
    assert.ok(preloaded > MB && rest < 0.2 * MB, `${preloaded}, ${rest}`);
    assert.doesNotMatch(await lab.must('h2', ['docker', 'images']), /partial/);
    assert.equal(await read('h2', image, '/version'), '1');
  });

  await chapter('what is not as named is refused', async () => {
    assert.match(await ci.send(third, three, gzipSync(two)), /has the wrong digest/);
    assert.match(await ci.send(third, three, gzipSync(three).subarray(0, -4)), /damaged/);
    assert.match(await ci.load(third), /does not have the layer/);
    for (const { load } of [ci, ada])
      assert.match(await load({ ...second, name: third.name }), /does not match the content/);
    assert.deepEqual([await has('h1', third), await has('h2', third)], [false, false]);
  });

  await chapter('the role deploy does not get the layer of another stack by naming it', async () => {
    const borrowed = await imageOf('shop', bank.layers);
    assert.deepEqual(await ci.missing(borrowed), { missing: [idOf(secret)] });
    assert.match(await ci.load(borrowed), /does not have the layer/);
    assert.match(JSON.stringify(await ci.missing(bank)), /stack bank/);
    assert.match(await ci.send(bank, secret), /stack bank/);
    assert.match(await ci.load(bank), /stack bank/);
    assert.match(await ci.preload(borrowed), /does not have the layer/);
    assert.match(await ci.preload(bank), /stack bank/);
    assert.match(await ci.preload(first, -1), /whole number/);

    // In a whole archive, a layer that nobody can read counts with its id.
    const [Config, file] = [`${'c'.repeat(64)}.json`, `${'1'.repeat(64)}.tar`];
    const archiveOf = (name: string) =>
      tarOf([
        { name: file, content: 'no layer' },
        { name: Config, content: bank.config },
        {
          name: 'manifest.json',
          content: JSON.stringify([{ Config, RepoTags: [name], Layers: bank.layers.map(() => file) }]),
        },
      ]);
    const name = `swarm.internal/shop/web:${toContentTag(await computeContentDigest(inPieces(await archiveOf('any:1'))))}`;
    assert.match(await ci.ask('POST', '/images/load', await archiveOf(name)), /cannot be checked/);
    assert.deepEqual([await has('h1', borrowed), await has('h1', { ...bank, name })], [false, false]);
  });

  await chapter('a manager that has lost its layers takes them from its engine', async () => {
    await lab.must('h1', ['sh', '-c', 'rm "$(find /var/lib/swarm -type d -name layers)"/*']);
    await ci.push(third, [three]);
    assert.equal(await read('h2', third, '/version'), '3');
  });

  await chapter('a node that joins later gets the layers that it lacks, compressed', async () => {
    const options = ['--mode', 'global', '--pull', 'never', '--stop-grace-period', '0s', '--update-monitor', '1ms'];
    await cluster.swarm('service', 'create', '--name', 'web', ...options, third.name, 'sleep', '1d');
    await lab.startSwarmd('h3');
    const whole = await bytesTo('h3', async () => {
      await cluster.join('h3', await cluster.token());
      await cluster.until('it runs on the new node too', () => cluster.running('web').length === 3);
    });
    const changed = await bytesTo('h3', () => cluster.swarm('service', 'update', '--image', first.name, 'web'));
    t.diagnostic(`bytes to h3: ${whole} for the first image, and ${changed} for the second`);
    assert.ok(whole > 5 * MB && whole < 8 * MB && changed < 0.5 * MB, `${whole}, ${changed}`);
    assert.equal(await read('h3', first, '/version'), '1');
  });
});
