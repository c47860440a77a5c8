import assert from 'node:assert/strict';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { existsSync, lstatSync, readdirSync, readFileSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { afterEach, beforeEach } from 'node:test';
import { createFailureBlock } from '../../../engine/archives/volume-root.js';
import { ERROR_CODE_HEADER, swarmError } from '../../../lib/errors.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { makeService, makeServiceSpec, makeTask } from '../../../proto/objects.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';
import { noTerminal as terminal } from '../../testing/no-terminal.js';

let fake: FakeSwarm;
let docker: Server;
/** The answer to every request. */
let answer: [status: number, body: string | Buffer, headers?: Record<string, string>];
const refusal = (status: number, message: string): typeof answer => [status, JSON.stringify({ message })];
beforeEach(async () => {
  fake = await FakeSwarm.start();
  answer = refusal(500, 'no space left on device');
  docker = createServer((_, response) => response.writeHead(answer[0], answer[2]).end(answer[1]));
  await new Promise<void>((resolve) => docker.listen(join(fake.dir, 'docker.sock'), resolve));
});
afterEach(async () => {
  docker.closeAllConnections();
  docker.close();
  await fake.stop();
});

test("volume cp: a node's refusal during the upload is reported", async () => {
  const file = join(fake.dir, 'db.tar');
  writeFileSync(file, '');
  truncateSync(file, 100 * 2 ** 20); // more than the buffers on the way can hold
  const { code, err } = await fake.swarm(['volume', 'cp', file, 'n1:db'], { terminal });
  assert.deepEqual(
    [code, err],
    [
      1,
      'Error: node host-1: no space left on device: free up space there, and run this command again. Nothing has changed on n1\n',
    ],
  );
});

test('volume cp: if the new data did not get into its volume, the error names the volume that has it', async () => {
  const file = join(fake.dir, 'db.tar');
  writeFileSync(file, Buffer.alloc(1024));
  const { code, message } = swarmError('VOLUME_NOT_FILLED', { name: 'db', why: 'it has gone', from: '4f5e' });
  answer = [500, JSON.stringify({ message }), { [ERROR_CODE_HEADER]: code }];
  const { err } = await fake.swarm(['volume', 'cp', file, 'n1:db'], { terminal });
  assert.match(err, /is in the volume 4f5e\. Copy that volume to its place with "swarm volume cp"\n$/);
});

test("volume cp: a copy keeps the label of its stack, unless it gets another stack's name", async () => {
  const labels: string[][] = [];
  docker.removeAllListeners('request').on('request', (request: IncomingMessage, response: ServerResponse) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://node');
    if (request.method === 'PUT') labels.push(searchParams.getAll('label'));
    if (request.method === 'PUT') response.writeHead(500).end('{}');
    else if (pathname.endsWith('/shop_db')) response.end(JSON.stringify({ Labels: { [STACK_LABEL]: 'shop', a: 'b' } }));
    else response.end(Buffer.alloc(1024));
  });
  for (const name of ['shop_saved', 'staging_db'])
    await fake.swarm(['volume', 'cp', 'n1:shop_db', `n1:${name}`], { terminal });
  assert.deepEqual(labels, [[`${STACK_LABEL}=shop`, 'a=b'], ['a=b']]);
});

test('volume cp: arguments that name no volume are refused before anything is copied', async () => {
  const refused = async (...args: string[]) => (await fake.swarm(['volume', 'cp', ...args], { terminal })).err;
  assert.match(await refused('a.tar', 'b.tar'), /one side must be a volume of a node/);
  assert.match(await refused('host-1:db', 'host-2'), /that of a node with ":"/);
  assert.match(await refused('a.tar', 'host-1:'), /give a name for the volume, such as host-1:shop_db/);
});

test('volume cp: a volume is not copied onto itself', async () => {
  for (const args of [
    ['n1:db', 'n1:'],
    ['n1:db', 'n1:db', '--replace'],
  ]) {
    const { code, err } = await fake.swarm(['volume', 'cp', ...args], { terminal });
    assert.equal(code, 1);
    assert.match(err, /^Error: host-1:db is both the source and the destination: name another node/);
  }
});

test('volume cp: for a volume without its node, the error shows the right form', async () => {
  const copy = async (from: string) => (await fake.swarm(['volume', 'cp', from, 'n1:db'], { terminal })).err;
  assert.equal(
    await copy('shop_db'),
    'Error: cannot read shop_db: there is no such file. To name a volume, write NODE:shop_db\n',
  );
  assert.match(await copy('shop.db'), /To name a volume, write NODE:shop\.db$/m);
  assert.equal(await copy('none.tar'), 'Error: cannot read none.tar: no such file or folder\n');
  assert.equal(await copy('./none.tar'), 'Error: cannot read ./none.tar: no such file or folder\n');
  assert.match(await copy(fake.dir), /: it is a folder\. Pack it: tar -C /);
});

test('volume cp: the example of --help moves a database that a constraint keeps on its node', async () => {
  const { out } = await fake.swarm(['volume', 'cp', '--help']);
  const example = /swarm (service update [^]*? shop_db)\n/.exec(out)?.[1] ?? '';
  const args = example.replace('\\\n', ' ').split(/ +/);
  const constraints = ['node.hostname==host-1'];
  const spec = makeServiceSpec({ name: 'shop_db', task_template: { placement: { constraints } } });
  fake.services.set('s1', makeService({ id: 's1', spec }));
  assert.equal((await fake.swarm([...args, '--detach'])).err, '');
  assert.deepEqual(fake.services.get('s1')?.spec.task_template.placement?.constraints, ['node.hostname==host-2']);
});

test('volume ls: a volume whose name is a template is matched to its task', async () => {
  const spec = (source: string) => ({
    container_spec: { mounts: [{ type: 'volume' as const, source, target: '/data' }] },
  });
  const names = ['node-{{.Task.Slot}}', '{{.Node.Hostname}}-data', 'plain'];
  for (const [at, name] of names.entries()) {
    const [id, slot] = [`t${at + 1}`, at + 1];
    const place = { service_name: 'clu_node', slot, node_id: 'n1', desired_state: 'running' as const };
    fake.tasks.set(id, makeTask({ id, ...place, spec: spec(name) }));
  }
  const volumes = ['node-1', 'node-2', 'host-1-data', 'plain'].map((Name) => ({ Name, Driver: 'local', Labels: null }));
  answer = [200, JSON.stringify({ Volumes: volumes })];
  const { out } = await fake.swarm(['volume', 'ls', '--format', '{{.Name}}={{.Tasks}}'], { terminal });
  assert.equal(out, 'host-1-data=clu_node.2\nnode-1=clu_node.1\nnode-2=\nplain=clu_node.3\n');
});

test('volume cp: an incomplete archive does not become a file, and its end gives the reason', async () => {
  const file = join(fake.dir, 'db.tar');
  const copy = () => fake.swarm(['volume', 'cp', 'n1:db', file], { terminal });
  answer = [200, Buffer.concat([Buffer.alloc(1024), createFailureBlock('./table: Input/output error')])];
  assert.equal((await copy()).err, 'Error: node host-1: ./table: Input/output error. No file was written\n');
  assert.deepEqual([existsSync(file), readdirSync(fake.dir).filter((name) => name.endsWith('.part'))], [false, []]);
  answer = [200, Buffer.alloc(1024)];
  assert.equal((await copy()).err, `Copied 1KiB to ${file}\n`);
  assert.ok(existsSync(file));
});

test('volume cp: an existing FILE.part is neither written nor followed, and only the owner can read FILE', async () => {
  const [file, other] = [join(fake.dir, 'db.tar'), join(fake.dir, 'other')];
  writeFileSync(other, 'mine', { mode: 0o644 });
  symlinkSync(other, `${file}.part`);
  answer = [200, Buffer.alloc(1024)];
  assert.equal((await fake.swarm(['volume', 'cp', 'n1:db', file], { terminal })).code, 0);
  assert.equal(readFileSync(`${file}.part`, 'utf8'), 'mine');
  assert.deepEqual([lstatSync(file).mode, lstatSync(file).size], [0o100600, 1024]);
});

test('volume cp: a file in a missing folder is named in the error', async () => {
  const file = join(fake.dir, 'none/db.tar');
  answer = [200, Buffer.alloc(1024)];
  const { err } = await fake.swarm(['volume', 'cp', 'n1:db', file], { terminal });
  assert.ok(err.startsWith(`Error: cannot write ${file}: `), err);
});

test('volume cp: a path or an impossible name of a volume is refused before anything is sent', async () => {
  const refused = async (...args: string[]) => (await fake.swarm(['volume', 'cp', ...args], { terminal })).err;
  for (const name of ['a/b', '.', '..']) {
    const error = `Error: invalid volume name "${name}": only whole volumes are copied, so name one without a path\n`;
    assert.deepEqual([await refused('-', `n1:${name}`), await refused(`n1:${name}`, '-')], [error, error]);
  }
  assert.match(await refused('-', 'n1:a b'), /^Error: invalid volume name "a b": use at most 255 letters/);
});
