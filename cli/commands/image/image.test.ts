import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { join } from 'node:path';
import test, { afterEach, beforeEach } from 'node:test';
import { imageArchive } from '../../../engine/testing/archives.js';
import { toImageCopyName } from '../../../model/image/pulled.js';
import { DEFAULT_PROXY_IMAGE } from '../../../model/route/settings.js';
import { DEFAULT_RESTIC_IMAGE } from '../../../model/volume/repository.js';
import { makeCluster, makeNode, makeService } from '../../../proto/objects.js';
import { installDocker } from '../../testing/fake-docker.js';
import { ERROR_CODE_HEADER } from '../../../lib/errors.js';
import { LAYERS_PATH } from '../../../model/image/layers.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';

let fake: FakeSwarm;
let docker: Server;
let ofRevisions: string[];
/** Answers of the daemon, by "GET /path" without the query. Every other request gets 404. */
let answers: Record<string, string | Buffer>;

beforeEach(async () => {
  ofRevisions = [];
  fake = await FakeSwarm.start({
    GetRevisionNeeds: () => ({ images: ofRevisions }),
    ListBackupTargets: () => ({ targets: [{ spec: { name: 'vault', image: 'acme/restic:1' } }] }),
  });
  answers = {
    'GET /images/web%3A7/json': '{"Id":"sha256:0123abcd","RepoTags":["web:7"]}',
    'GET /images/0123/json': '{"Id":"sha256:0123abcd","RepoTags":["web:7"]}',
    'GET /images/db/json': '{"Id":"sha256:db23abcd","RepoTags":["db:latest"]}',
    'GET /images/db%3Alatest/get': 'the archive',
    'GET /images/web%3A7/get': 'the archive',
    'GET /images/host%3A5000%2Fweb/json': '{"Id":"sha256:4567","RepoTags":["host:5000/web:latest"]}',
    'GET /images/host%3A5000%2Fweb%3Alatest/get': 'of one tag',
    'POST /node/n1/images/load': '{"stream":"Loaded image"}',
  };
  docker = await fake.serveDocker((request, response) => {
    const answer = answers[`${request.method} ${request.url?.replace(/\?.*/, '')}`];
    if (answer === undefined) response.statusCode = 404;
    if (request.url?.startsWith(LAYERS_PATH)) response.setHeader(ERROR_CODE_HEADER, 'LAYERS_NO_ROOM');
    request.resume().on('end', () => response.end(answer ?? '{"message":"not found"}'));
  });
});
afterEach(() => fake.stop());

/** The manager has no room for layers, so the tests see each whole image on its way to a node. */
async function pushed(...args: string[]) {
  const result = await fake.swarm(['image', 'push', '--quiet', ...args]);
  return { ...result, err: result.err.replace(/^Warning: each node gets the whole image.*\n/gm, '') };
}

test('image push: an engine that has an older image of that name answers with several messages', async () => {
  const load = 'POST /node/n1/images/load';
  answers['GET /node/n1/images/web%3A7/json'] = '{"Id":"sha256:older"}';
  answers[load] = '{"stream":"renaming the old one"}\r\n{"stream":"Loaded image: web:7"}\r\n';
  assert.deepEqual(await pushed('web:7'), { code: 0, out: 'Copied web:7 to host-1\n', err: '' });
  answers[load] = '{"stream":"renaming"}\r\n{"errorDetail":{"message":"disk full"},"error":"disk full"}\r\n';
  assert.match((await pushed('web:7')).err, /^Error: node host-1: .*disk full/);
});

test('image push: an image that this host does not have is named once', async () => {
  const { code, err } = await pushed('none');
  assert.deepEqual([code, err], [1, 'Error: image none not found on this host: build or pull it first\n']);
});

test('image push: the engine of the docker command comes before that of swarmd', async (t) => {
  const socket = join(fake.dir, 'desktop.sock');
  const desktop = createServer(({ url = '' }, response) => {
    if (!url.startsWith('/images/web')) response.statusCode = 404;
    response.end(url.endsWith('/get') ? 'from the desktop' : '{"Id":"sha256:new","RepoTags":["web:7"]}');
  }).listen(socket);
  t.after(() => desktop.close());
  installDocker(fake.dir, socket);
  let sent = '';
  docker.on('request', (request) => {
    if (request.url?.includes('/images/load')) request.on('data', (piece: Buffer) => (sent += piece.toString()));
  });
  assert.equal((await pushed('web:7', 'db')).code, 0);
  assert.equal(sent, 'from the desktop' + 'the archive');
});

test('image push: a name without a tag means "latest", not all tags', async () => {
  assert.equal((await pushed('host:5000/web')).out, 'Copied host:5000/web to host-1\n');
});

test('image push: says which nodes have the image, and copies none without its name', async () => {
  answers['GET /node/n1/images/web%3A7/json'] = '{"Id":"sha256:0123abcd"}';
  assert.equal((await pushed('web:7')).out, 'host-1 has web:7 already\n');
  assert.match((await pushed('0123')).err, /give the name and tag .* cannot use "0123"/);
  assert.equal((await pushed('db')).out, 'Copied db to host-1\n', 'its id begins like its name');
});

test('image push: engines that keep images in containerd have another id for the same image', async () => {
  const made = {
    Created: '2026-01-02T03:04:05.6Z',
    Os: 'linux',
    Architecture: 'amd64',
    RootFS: { Layers: ['sha256:1'] },
  };
  const mine = { ...made, Id: 'sha256:a', RepoTags: ['web:7'], Config: { Cmd: ['web'] } };
  const theirs = { ...made, Id: 'sha256:b', Config: { Hostname: '', Cmd: ['web'], Env: null, Labels: {}, User: '' } };
  const push = async (there: object): Promise<string> => {
    answers['GET /images/web%3A7/json'] = JSON.stringify(mine);
    answers['GET /node/n1/images/web%3A7/json'] = JSON.stringify(there);
    return (await pushed('web:7')).out;
  };
  assert.equal(await push(theirs), 'host-1 has web:7 already\n');
  for (const other of [{ Config: { Cmd: ['web', '--fast'] } }, { RootFS: { Layers: ['sha256:2'] } }, { Created: '' }])
    assert.equal(await push({ ...theirs, ...other }), 'Copied web:7 to host-1\n', JSON.stringify(other));
});

test('image push: when a node stops reading, the rest of the image is not read', async () => {
  answers['GET /node/n1/images/web%3A7/json'] = '{"Id":"sha256:older"}';
  const closed: Promise<unknown>[] = [];
  docker.prependListener('request', (_, response) => {
    if (response.req.url !== '/images/web%3A7/get') return;
    response.write('the beginning');
    response.end = () => response;
    closed.push(once(response, 'close'));
  });
  docker.prependListener('request', (request, response) => {
    if (!request.url?.includes('/images/load')) return;
    closed.push(new Promise((resolve) => request.socket.on('close', resolve))); // closes after the error
    response.writeHead(500).end('{"message":"the engine has gone"}');
  });
  assert.match((await pushed('web:7')).err, /^Error: node host-1: the engine has gone/);
  assert.equal((await Promise.all(closed)).length, 2);
});

test('image prune: images that no node can pull again stay', async () => {
  const spec = (image: string) => ({ task_template: { container_spec: { image, never_pull: true } } });
  fake.services.set('s', makeService({ id: 's', spec: spec('web:7'), previous_spec: spec('web:6') }));
  fake.services.set('t', makeService({ id: 't', spec: { task_template: { container_spec: { image: 'nginx' } } } }));
  answers['POST /node/n1/images/prune'] = '{"SpaceReclaimed":1024}';
  const kept: string[][] = [];
  docker.on('request', ({ method, url = '' }) => {
    if (method === 'POST') kept.push(new URL(url, 'http://x').searchParams.getAll('keep'));
  });
  for (const all of [['--all'], []]) await fake.swarm(['image', 'prune', '--force', ...all]);
  assert.deepEqual(kept, [['web:7', 'web:6'], [], ['web:7', 'web:6']]);
});

test('image prune: images of kept revisions stay, unless --revisions is given', async () => {
  ofRevisions = ['web:6@sha256:6', 'not-on-this-node'];
  answers['GET /node/n1/images/web%3A6%40sha256%3A6/json'] = '{"Id":"sha256:0123456789abcdef"}';
  answers['POST /node/n1/images/prune'] = '{"SpaceReclaimed":1024}';
  const kept: string[][] = [];
  docker.on('request', ({ method, url = '' }) => {
    if (method === 'POST') kept.push(new URL(url, 'http://x').searchParams.getAll('keep'));
  });
  for (const flags of [[], ['--all'], ['--all', '--revisions']])
    await fake.swarm(['image', 'prune', '--force', ...flags]);
  assert.deepEqual(kept, [['0123456789ab'], ['0123456789ab'], ['0123456789ab'], []]);
});

test('image prune: the images of restic and of the proxy stay, under each of their names', async () => {
  const pin = `restic/restic:0@sha256:${'a'.repeat(64)}`;
  fake.cluster = makeCluster({ ...fake.cluster, system_images: [{ image: 'restic/restic:0', pin }] });
  const names = [DEFAULT_PROXY_IMAGE, DEFAULT_RESTIC_IMAGE, 'acme/restic:1', pin, toImageCopyName(pin)];
  for (const [index, name] of names.entries())
    answers[`GET /node/n1/images/${encodeURIComponent(name)}/json`] = `{"Id":"sha256:${index}"}`;
  answers['POST /node/n1/images/prune'] = '{"SpaceReclaimed":1024}';
  const kept: string[] = [];
  docker.on('request', ({ method, url = '' }) => {
    if (method === 'POST') kept.push(new URL(url, 'http://x').searchParams.getAll('keep').join());
  });
  for (const flags of [[], ['--all', '--revisions']]) await fake.swarm(['image', 'prune', '--force', ...flags]);
  assert.deepEqual(kept, ['0,1,2,3,4', '0,1,2,3,4', '0,1,2,3,4']);
});

test('image push: a node with another processor gets no copy, unless the image has a build for it', async () => {
  const description = { hostname: 'pi', platform: { os: 'linux', architecture: 'aarch64' }, emulation: {} };
  fake.nodes.set('n2', makeNode({ id: 'n2', status: { state: 'ready' }, description }));
  const own = { Id: 'sha256:a', RepoTags: ['web:7'], Os: 'linux', Architecture: 'amd64' };
  answers['GET /images/web%3A7/json'] = answers['GET /node/n2/images/web%3A7/json'] = JSON.stringify(own);
  answers['POST /node/n2/images/load'] = '{"stream":"Loaded image"}';
  const { code, out, err } = await pushed('web:7');
  assert.deepEqual([code, out], [1, 'Copied web:7 to host-1\n']);
  assert.match(err, /^Error: node pi: cannot run web:7: the image is for linux\/amd64, but the node is linux\/aarch64/);

  const build = (architecture: string) => ({ Available: true, ImageData: { Platform: { os: 'linux', architecture } } });
  answers['GET /images/web%3A7/json'] = JSON.stringify({ ...own, Manifests: [build('amd64'), build('arm64')] });
  answers['GET /images/web%3A7/get'] = await imageArchive('web:7', {}, []);
  const asked: string[] = [];
  docker.on('request', ({ url = '' }) => asked.push(...new URL(url, 'http://x').searchParams.getAll('platform')));
  assert.equal((await pushed('--node', 'n2', 'web:7')).out, 'Copied web:7 to pi\n');
  assert.match(asked.join(), /"arm64"/);
});

test('image push: an image that containerd cannot unpack is an error, also the second time', async () => {
  answers['POST /node/n1/images/load'] =
    '{"stream":"Loaded image: web:7\\n"}\r\n{"stream":"Error unpacking image web:7: apply layer error for \\"web\\"\\n"}\r\n';
  const err = 'Error: node host-1: loading the image: Error unpacking image web:7: apply layer error for "web"\n';
  assert.deepEqual(await pushed('web:7'), { code: 1, out: '', err });
  const Manifests = [{ Available: true, ImageData: { Size: { Unpacked: 0 } } }];
  const kept = { Id: 'sha256:0123abcd', RootFS: { Layers: ['sha256:1'] }, Manifests };
  answers['GET /node/n1/images/web%3A7/json'] = JSON.stringify(kept);
  assert.deepEqual(await pushed('web:7'), { code: 1, out: '', err });
});

/** Adds an ARM node, and makes web:7 an image for amd64. */
function armNode(emulation: { architectures: string[] } | null) {
  const description = { hostname: 'pi', platform: { os: 'linux', architecture: 'aarch64' }, emulation };
  fake.nodes.set('n2', makeNode({ id: 'n2', status: { state: 'ready' }, description }));
  const image = { Id: 'sha256:a', RepoTags: ['web:7'], Os: 'linux', Architecture: 'amd64', RootFS: { Layers: ['1'] } };
  answers['GET /images/web%3A7/json'] = JSON.stringify(image);
  answers['POST /node/n2/images/load'] = '{"stream":"Loaded image"}';
  return { image, push: () => pushed('--node', 'n2', 'web:7') };
}

test('image push: a node with an emulator gets the image once, and a native build when there is one', async () => {
  const { image, push } = armNode({ architectures: ['amd64'] });
  const packed = (architecture: string) => ({
    Available: true,
    ImageData: { Platform: { os: 'linux', architecture }, Size: { Unpacked: 0 } },
  });
  assert.deepEqual(await push(), { code: 0, out: 'Copied web:7 to pi\n', err: '' });
  answers['GET /node/n2/images/web%3A7/json'] = JSON.stringify({ ...image, Manifests: [packed('amd64')] });
  assert.equal((await push()).out, 'pi has web:7 already\n');

  answers['GET /images/web%3A7/json'] = JSON.stringify({ ...image, Manifests: [packed('amd64'), packed('arm64')] });
  answers['GET /images/web%3A7/get'] = await imageArchive('web:7', {}, []);
  const asked: string[] = [];
  docker.on('request', ({ url = '' }) => asked.push(...new URL(url, 'http://x').searchParams.getAll('platform')));
  assert.equal((await push()).out, 'Copied web:7 to pi\n');
  assert.match(asked.join(), /"arm64"/);
});

test('image push: a node that cannot list its emulators may have one, so it is not refused', async () => {
  const { image, push } = armNode(null);
  const err = 'Warning: node pi needs an emulator for web:7, and does not say whether it has one\n';
  assert.deepEqual(await push(), { code: 0, out: 'Copied web:7 to pi\n', err });
  answers['GET /node/n2/images/web%3A7/json'] = JSON.stringify(image);
  assert.deepEqual(await push(), { code: 0, out: 'pi has web:7 already\n', err });
});

test("image prune: another node's copy of a revision's image stays too", async () => {
  ofRevisions = ['web:6@sha256:6'];
  answers[`GET /node/n1/images/${encodeURIComponent(toImageCopyName('web@sha256:6'))}/json`] = '{"Id":"sha256:0123"}';
  answers['POST /node/n1/images/prune'] = '{"SpaceReclaimed":0}';
  const kept: string[] = [];
  docker.on('request', ({ url = '' }) => kept.push(...new URL(url, 'http://x').searchParams.getAll('keep')));
  await fake.swarm(['image', 'prune', '--force', '--all']);
  assert.deepEqual(kept, ['0123']);
});
