import assert from 'node:assert/strict';
import type { IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import test, { afterEach, beforeEach } from 'node:test';
import { imageArchive } from '../../engine/testing/archives.js';
import { swarmError } from '../../lib/errors.js';
import { LAYERS_PATH, type LoadLayersRequest } from '../../model/image/layers.js';
import type { NodeInput } from '../../proto/gen/swarm/v1/Node.js';
import { makeNode } from '../../proto/objects.js';
import { installDocker } from '../testing/fake-docker.js';
import { FakeSwarm } from '../testing/fake-swarm.js';
import { runStack } from '../testing/stack-files.js';

let fake: FakeSwarm;
/** The architectures of the next builds. */
let results: string[];
/** Architectures by the names in the local engine. */
let local: Map<string, string>;
/** "NODE NAME ARCHITECTURE" for each image that a node has got. */
let loaded: string[];
/** What nodes say about an image that they have, if it is not the local one. */
let foreign: Record<string, object>;

/** Returns a line of JSON for each node. */
function loadImage({ names, config, nodes }: LoadLayersRequest): Buffer {
  const results = nodes.map((node) => {
    if (node === 'full') return { node, error: 'no space left' };
    loaded.push(`${node} ${names.map(({ name }) => name).join()} ${/a..64/.exec(config)?.[0]}`);
    return { node };
  });
  return Buffer.from(results.map((result) => `${JSON.stringify(result)}\n`).join(''));
}

async function answer(request: IncomingMessage): Promise<object | undefined> {
  const { pathname, searchParams: query } = new URL(request.url ?? '', 'http://engine');
  const [, node, path = '', verb] = /^(?:\/node\/(\w+))?\/images\/([^/]+)(?:\/(\w+))?$/.exec(pathname) ?? [];
  const name = decodeURIComponent(path);
  if (pathname === `${LAYERS_PATH}/missing`) return { missing: [] };
  if (pathname === `${LAYERS_PATH}/load`) return loadImage((await json(request)) as LoadLayersRequest);
  if (node !== undefined && foreign[node]) return foreign[node];
  if (node !== undefined) return loaded.some((one) => one.startsWith(`${node} ${name} `)) ? {} : undefined;
  if (name.includes('draft') && !local.has(name)) local.set(name, results.shift() ?? '');
  const architecture = local.get(name) ?? name; // which is also the image's id
  if (verb === 'get') return imageArchive(name, { architecture }, []);
  if (verb === 'tag') local.set(`${query.get('repo')}:${query.get('tag')}`, architecture);
  if (request.method === 'DELETE') local.delete(name);
  return {
    Id: architecture,
    Architecture: architecture,
    RepoTags: [...local.keys()].filter((each) => local.get(each) === architecture),
  };
}

function addNode(id: string, architecture: string, more: NodeInput = {}): void {
  const description = { hostname: id, platform: { os: 'linux', architecture }, emulation: {} };
  fake.nodes.set(id, makeNode({ id, status: { state: 'ready' }, description, ...more }));
}

beforeEach(async () => {
  fake = await FakeSwarm.start();
  [results, local, loaded, foreign] = [['amd64'], new Map<string, string>(), [], {}];
  addNode('n1', 'x86_64', { spec: { role: 'manager' } });
  installDocker(fake.dir, join(fake.dir, 'docker.sock'));
  await fake.serveDocker((request, response) => {
    void answer(request).then((body) => {
      response.writeHead(body ? 200 : 404).end(Buffer.isBuffer(body) ? body : JSON.stringify(body ?? {}));
    });
  });
});
afterEach(() => fake.stop());

const stack = (verb: string[], keys = 'build: .') =>
  runStack(fake, { 'a.yml': `services: {web: {${keys}}}` }, [...verb, '--build', '-c', 'a.yml', 'shop']);
const deployedImage = (): string | undefined => [...fake.services.values()][0]?.spec.task_template.container_spec.image;

test('--build: a plan sends nothing, and a deploy sends each node that needs it the image for its processor', async () => {
  assert.match((await stack(['plan'])).out, /swarm\.internal\/shop\/web:[0-9a-f]{20}/);
  assert.equal(loaded.length, 0);
  addNode('pi', 'aarch64');
  addNode('down', 'x86_64', { status: { state: 'down' } });
  addNode('other', 'riscv64');
  addNode('full', 'x86_64');
  results = ['amd64', 'arm64'];
  const keys = 'build: ., deploy: {placement: {constraints: [node.hostname!=other]}}';
  const { code, err } = await stack(['deploy', '-d'], keys);
  assert.equal(code, 0, err);
  assert.match(deployedImage() ?? '', /^swarm\.internal\/shop\/web:multi-[0-9a-f]{20}$/);
  assert.deepEqual(loaded, [`n1 ${deployedImage()} amd64`, `pi ${deployedImage()} arm64`]);
  assert.match(err, /--platform=linux\/amd64.*--platform=linux\/arm64/s);
  assert.match(err, /Warning: cannot copy \S+ to node full: .*no space left/);
  assert.doesNotMatch([...local.keys()].join(), /draft/);
});

test('--build: a node with other content under the name gets the image again, and one with the same does not', async () => {
  const tag = /web:([0-9a-f]{20})/.exec((await stack(['plan'])).out)?.[1];
  results = ['amd64'];
  addNode('rebuilt', 'x86_64');
  addNode('drained', 'x86_64', { spec: { availability: 'drain' } });
  addNode('empty', 'x86_64', { spec: { availability: 'drain' } });
  const having = (digest = '') => ({
    Id: 'other',
    Os: 'linux',
    Architecture: 'amd64',
    ContentDigests: [`${digest}00`],
  });
  foreign = { n1: having(), drained: having(), rebuilt: having(tag) };
  const { code, err } = await stack(['deploy', '-d']);
  assert.equal(code, 0, err);
  assert.deepEqual(loaded, [`drained ${deployedImage()} amd64`, `n1 ${deployedImage()} amd64`]);
  assert.match(err, /n1 had other content under the name .* "swarm service update --force"/);
});

test('--build: nothing is deployed after a build that fails or is for another processor, or if no node gets it', async () => {
  const refusal = async (keys?: string): Promise<string> => (await stack(['deploy', '-d'], keys)).err;
  assert.match(await refusal('build: {target: broken}'), /build of web .* failed/);
  results = ['arm64', 'amd64'];
  assert.match(await refusal(), /an image for arm64, but the nodes need linux\/amd64/);
  assert.equal(local.size, 0);
  fake.nodes.clear();
  addNode('full', 'x86_64');
  assert.match(await refusal(), /no node received the image .* node full: .*no space left/);
  assert.equal(fake.services.size, 0);
});

const HEREDOC = String.raw`build: {dockerfile_inline: "FROM busybox\nRUN cat >/app.conf <<END\nport=1\nEND"}`;

test('--build: without BuildKit, a heredoc is refused before any build', async () => {
  const text = `services: {api: {build: .}, web: {${HEREDOC}}}`;
  const { code, err } = await runStack(fake, { 'a.yml': text }, ['deploy', '-d', '--build', '-c', 'a.yml', 'shop']);
  assert.match(err, /^Error: the build of web needs BuildKit for the heredoc in line 2 .* buildx/);
  assert.deepEqual([code, fake.services.size], [1, 0]);
});

test("--build: Debian 12's docker command uses its own BuildKit, for the builds that need it", async () => {
  installDocker(fake.dir, join(fake.dir, 'docker.sock'), '20.10.24+dfsg1');
  results = ['amd64', 'amd64'];
  assert.match((await stack(['plan'])).err, /DOCKER_BUILDKIT=$/m);
  assert.match((await stack(['plan'], HEREDOC)).err, /^docker build .* DOCKER_BUILDKIT=1$/m);
  assert.match((await stack(['plan'], HEREDOC.replace('{', '{target: broken, '))).err, /# syntax=docker\/dockerfile:1/);
});

test('--build: equal builds run once, and each service gets the image under its own name', async () => {
  results = ['amd64', 'amd64'];
  const services = 'a: {build: {args: [X=1, Y=2]}}, b: {build: {args: [Y=2, X=1]}}, c: {build: {args: [X=2]}}';
  const { err } = await runStack(fake, { 'a.yml': `services: {${services}}` }, [
    'deploy',
    '-d',
    '--build',
    '-c',
    'a.yml',
    'shop',
  ]);
  assert.deepEqual(err.match(/^Building .*/gm), ['Building a, b for linux/amd64', 'Building c for linux/amd64']);
  assert.equal(err.match(/^docker build/gm)?.length, 2);
  assert.deepEqual(
    loaded.map((one) => one.match(/(?<=shop\/)\w/g)),
    [['a', 'b'], ['c']],
  );
});

test('--build: what the managers refuse, or the plan, is refused before the build', async () => {
  const text = 'services: {web: {build: ., secrets: [key]}}\nsecrets: {key: {external: true}}';
  const missing = await runStack(fake, { 'a.yml': text }, ['deploy', '--build', '-c', 'a.yml', 'shop']);
  assert.match(missing.err, /^Error: .*secret.* "?key/);
  fake.refusesPreview = swarmError('USAGE', { why: 'the route is taken' });
  for (const verb of ['plan', 'deploy']) assert.equal((await stack([verb])).err, 'Error: the route is taken\n');
});

test('--build: without a docker command, the error says so', async () => {
  const io = { readFile: () => 'services: {web: {build: .}}', env: { SWARM_HOST: fake.host, PATH: '/nowhere' } };
  const { err } = await fake.swarm(['stack', 'deploy', '--build', '-c', 'a.yml', 'shop'], io);
  assert.match(err, /^Error: cannot run the docker command on this machine: it is not in \$PATH/m);
});
