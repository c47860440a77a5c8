import assert from 'node:assert/strict';
import { join } from 'node:path';
import { writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import test, { afterEach, beforeEach } from 'node:test';
import { swarmError } from '../../lib/errors.js';
import { makeNode } from '../../proto/objects.js';
import { makeCluster } from '../../proto/objects.js';
import { createUnreachableError } from '../connect.js';
import { FakeSwarm } from '../testing/fake-swarm.js';

let fake: FakeSwarm;
beforeEach(async () => {
  fake = await FakeSwarm.start();
});
afterEach(() => fake.stop());

const STACK = 'services:\n  web:\n    image: nginx:1\n    deploy: {replicas: 2}\n  db:\n    image: redis:7\n';
const deploy = (text: string, ...more: string[]) =>
  fake.swarm(['stack', 'deploy', '-c', 'shop.yml', ...more, 'shop'], { readFile: () => text });

test('stack deploy creates, and a second time changes nothing', async () => {
  const first = await deploy(STACK);
  assert.deepEqual(
    [first.code, first.out],
    [0, 'Creating network shop_default\nCreating service shop_db\nCreating service shop_web\n'],
  );
  assert.match(first.err, /shop_web: 2 out of 2 tasks/);
  const second = await deploy(STACK);
  assert.match(second.out, /^Unchanged service shop_db.*\nUnchanged service shop_web/);
  assert.deepEqual([second.code, fake.sent('UpdateService')], [0, []]);
});

test('stack deploy updates, prunes, and reads from stdin', async () => {
  await deploy(STACK);
  const text = STACK.slice(0, STACK.indexOf('  db:')).replace('nginx:1', 'nginx:2');
  const { code, out } = await fake.swarm(['stack', 'deploy', '--prune', '-c', '-', 'shop'], {
    readStdin: () => Promise.resolve(text),
  });
  assert.equal(code, 0);
  assert.match(out, /^Removing service shop_db.*\nUpdating service shop_web/);
  assert.deepEqual([fake.sent('RemoveService').length, fake.sent('UpdateService').length], [1, 1]);
});

test('a bad stack file is refused with line and column, and nothing is sent', async () => {
  const { code, err } = await deploy('services:\n  web:\n    image: nginx\n    imagee: x\n');
  assert.equal(code, 1);
  assert.match(err, /^Error: shop\.yml:4:5: .*imagee/);
  assert.deepEqual(fake.requests, []);
});

test('stack ls, services, ps, config', async () => {
  await deploy(STACK, '-d');
  assert.equal((await fake.swarm(['stack', 'ls'])).out, 'NAME      SERVICES\nshop      2\n');
  assert.match((await fake.swarm(['stack', 'services', '--format', '{{.Name}}', 'shop'])).out, /^shop_db\nshop_web\n$/);
  assert.match(
    (await fake.swarm(['stack', 'ps', '--format', '{{.Name}}', 'shop'])).out,
    /^shop_db\.1\nshop_web\.1\nshop_web\.2\n$/,
  );
  assert.match((await fake.swarm(['stack', 'config', '-c', 'x.yml'], { readFile: () => STACK })).out, /image: nginx:1/);
  assert.deepEqual(await fake.swarm(['stack', 'services', 'none']), {
    code: 0,
    out: '',
    err: 'Nothing found in stack: none\n',
  });
});

test('stack rm removes at once, and waits with --detach=false', async () => {
  await deploy(STACK, '-d');
  assert.equal(
    (await fake.swarm(['stack', 'rm', '--detach=false', 'shop'])).out,
    'Removing service shop_db\nRemoving service shop_web\nRemoving network shop_default\n',
  );
  assert.deepEqual([fake.sent('Watch').length, fake.services.size], [1, 0]);
  assert.deepEqual(await fake.swarm(['stack', 'rm', 'shop']), {
    code: 0,
    out: '',
    err: 'Nothing found in stack: shop\n',
  });
});

test('init and join with a running daemon', async () => {
  const init = await fake.swarm(['init', '--advertise-addr', '10.0.0.1', '--cert-expiry', '24h', '--host', fake.host], {
    env: {},
  });
  const socket = `${dirname(fake.host)}/docker.sock`;
  assert.deepEqual(init, {
    code: 0,
    err:
      'If the only manager is lost, "swarm manager restore" on a worker brings the swarm back.\n' +
      'It needs this recovery key. Store it outside the swarm, such as in a password manager:\n\n    SWMREC-1-key\n\n' +
      `The docker command works with this swarm too: DOCKER_HOST=${socket} docker node ls\n`,
    out:
      'Swarm initialized: current node (n1) is now a manager.\n\nTo add a worker to this swarm, run the following command:\n\n' +
      '    swarm join --token SWMTKN-1-d-w 10.0.0.1:2377\n\n' +
      "To add a manager to this swarm, run 'swarm join-token manager' and follow the instructions.\n\n",
  });
  const [request] = fake.sent('Init') as { advertise_addr: string; spec: { node_cert_expiry: number } }[];
  assert.deepEqual([request?.advertise_addr, request?.spec.node_cert_expiry], ['10.0.0.1', 86400e9]);
  assert.equal(
    (await fake.swarm(['join', '--token', 't', '10.0.0.1:2377'])).out,
    'This node joined a swarm as a worker.\n',
  );
  assert.match((await fake.swarm(['join', '10.0.0.1:2377'])).err, /--token must be given/);
});

test('options for a new swarmd: if one runs already, the command warns that they have no effect', async () => {
  const { code, err } = await fake.swarm([
    'init',
    '--allow=privileged',
    '--api=0.0.0.0:2376',
    '--api-name=swarm.example.com',
    '--metrics=10.0.0.1:9323',
  ]);
  assert.equal(code, 0);
  assert.match(err, /^Warning: swarmd is already running, so --api, --api-name, --metrics, --allow had no effect\./m);
  assert.doesNotMatch((await fake.swarm(['init'])).err, /Warning: swarmd is already running/);
});

test('options that swarmd would refuse are refused before it is started', async () => {
  for (const flag of ['--api=0.0.0.0', '--api-name=tcp://x', '--api-name=x', '--metrics=9323']) {
    const { code, err } = await fake.swarm(['init', flag]);
    assert.deepEqual([code, err.startsWith(`Error: invalid ${flag.replace('=', ' "')}": `)], [1, true], err);
  }
  assert.deepEqual(fake.sent('Init'), []);
});

test('join-token, update, leave, info and version', async () => {
  assert.equal((await fake.swarm(['join-token', '-q', 'manager'])).out, 'SWMTKN-1-d-m\n');
  assert.match(
    (await fake.swarm(['join-token', '--rotate', 'worker'])).out,
    /^Successfully rotated worker join token\.\n\nTo add a worker[^]*10\.0\.0\.1:2377/,
  );
  assert.deepEqual(await fake.swarm(['update', '--task-history-limit', '3']), {
    code: 0,
    out: 'Swarm updated.\n',
    err: '',
  });
  const updates = fake.sent('UpdateCluster') as {
    rotate_worker_token: boolean;
    spec: { task_history_retention_limit: number };
  }[];
  assert.deepEqual([updates[0]?.rotate_worker_token, updates[1]?.spec.task_history_retention_limit], [true, 3]);
  assert.match((await fake.swarm(['leave'])).err, /^Error: You are attempting to leave the swarm/);
  assert.equal((await fake.swarm(['leave', '--force'])).out, 'Node left the swarm.\n');
  assert.match((await fake.swarm(['info'])).out, /^Swarm: active\n NodeID: n1\n Is Manager: true/);
  assert.equal((await fake.swarm(['info', '--format', '{{.NodeID}}'])).out, 'n1\n');
  assert.match((await fake.swarm(['update'])).out, /^Usage: swarm update[^]*Change manager autolocking/);
  assert.match((await fake.swarm(['version'])).out, /Client:\n Version: +1\.2\.3\n\nServer:\n Version: +1\.2\.4/);
});

test('info for scripts: every field exists in every state, also under the names of docker info', async () => {
  const ask = async (format: string) => (await fake.swarm(['info', '--format', format])).out;
  const docker =
    '{{.Swarm.LocalNodeState}} {{.Swarm.ControlAvailable}} {{.Swarm.NodeID}} {{json .Swarm.RemoteManagers}}';
  assert.equal(await ask(docker), 'active true n1 [{"Addr":"10.0.0.1:2377"}]\n');
  fake.state = 'inactive';
  assert.equal(
    await ask('{{.State}} {{.Swarm.LocalNodeState}} {{.Role}}{{.Error}}{{.ClusterID}}'),
    'inactive inactive \n',
  );
  fake.state = 'locked';
  assert.match((await fake.swarm(['info'])).out, /^Swarm: locked\n Run "swarm unlock" here/);
});

test('the address pools for networks are given to init, and shown by info as docker info does', async () => {
  await fake.swarm(['init', '--default-addr-pool', '10.64.0.0/12,10.1.0.0/16', '--default-addr-pool', 'fd00::/48']);
  await fake.swarm(['init', '--default-addr-pool-mask-length', '26', '--ipv6']);
  const sent = fake.sent('Init') as {
    default_addr_pool: string[];
    default_addr_pool_mask_length: number;
    ipv6: boolean;
  }[];
  assert.deepEqual(
    sent.map((each) => [each.default_addr_pool, each.default_addr_pool_mask_length, each.ipv6]),
    [
      [['10.64.0.0/12', '10.1.0.0/16', 'fd00::/48'], 0, false],
      [[], 26, true],
    ],
  );
  for (const [flag, value] of [
    ['--default-addr-pool', '10.0.0.0'],
    ['--default-addr-pool-mask-length', '30'],
  ] as const) {
    assert.match((await fake.swarm(['init', flag, value])).err, new RegExp(`^Error: invalid ${flag} "${value}"`));
  }
  const forced = await fake.swarm(['init', '--force-new-cluster', '--default-addr-pool', '10.0.0.0/8']);
  assert.match(forced.err, /use "swarm update" afterwards/);

  const shown = / Default Address Pool: 10\.0\.0\.0\/8\n SubnetSize: 24\n Data Path Port: 4789\n Node Address:/;
  assert.match((await fake.swarm(['info'])).out, shown);
  fake.cluster = makeCluster({ ...fake.cluster, default_addr_pool: ['10.1.0.0/16', '10.2.0.0/16'], subnet_size: 26 });
  assert.match(
    (await fake.swarm(['info'])).out,
    / Default Address Pool: 10\.1\.0\.0\/16 {2}10\.2\.0\.0\/16\n SubnetSize: 26\n/,
  );
});

test('a data path port that Docker refuses is refused before anything starts', async () => {
  for (const port of ['80', '65000', 'x']) {
    const { code, err } = await fake.swarm(['init', '--data-path-port', port]);
    assert.equal(code, 1);
    assert.match(err, /^Error: invalid --data-path-port/);
  }
  assert.deepEqual(fake.requests, []);
  assert.equal((await fake.swarm(['init', '--data-path-port', '1024'])).code, 0);
});

test('a worker has a nil ManagerStatus in templates; Self is true or false', async () => {
  fake.nodes.set('n2', makeNode({ id: 'n2' }));
  const { out } = await fake.swarm(['node', 'inspect', '--format', '{{.ID}} {{json .ManagerStatus.Leader}}', 'n1']);
  assert.equal(out, 'n1 true\n');
  assert.equal((await fake.swarm(['node', 'inspect', '-f', '{{json .ManagerStatus}}', 'n2'])).out, 'null\n');
  assert.equal((await fake.swarm(['node', 'inspect', '-f', '{{.ManagerStatus}}', 'n2'])).out, '<nil>\n');
  assert.doesNotMatch((await fake.swarm(['node', 'inspect', 'n2'])).out, /ManagerStatus/);
  assert.match(
    (await fake.swarm(['node', 'ls', '--format', 'json'])).out,
    /"ID":"n1","Self":true[^]*"ID":"n2","Self":false/,
  );
});

test("node ls shows a node's notice to its administrator as a warning, but only with the table", async () => {
  const notice = 'its manager is not running: the disk is full';
  fake.nodes.set('n2', makeNode({ id: 'n2', description: { hostname: 'host-2', notice } }));
  assert.equal((await fake.swarm(['node', 'ls'])).err, `Warning: host-2: ${notice}\n`);
  assert.equal((await fake.swarm(['node', 'ls', '-q'])).err, '');
});

test('node ls and node inspect say what is wrong with a proxy', async () => {
  const proxy = { state: 'failed', problem: 'port 80 is in use', image: 'haproxy:3.2' } as const;
  fake.nodes.set('n2', makeNode({ id: 'n2', description: { hostname: 'host-2', proxy } }));
  assert.equal((await fake.swarm(['node', 'ls'])).err, 'Warning: host-2: its proxy has failed: port 80 is in use\n');
  const { out } = await fake.swarm(['node', 'inspect', '--pretty', 'n2']);
  assert.match(out, /^Proxy:\n State:\s+Failed\n Image:\s+haproxy:3\.2\n Problem:\s+port 80 is in use$/m);
});

test('node ls warns while nodes run different versions, as in an upgrade', async () => {
  const add = (id: string, swarm_version: string): void =>
    void fake.nodes.set(id, makeNode({ id, description: { hostname: `host-${id}`, swarm_version } }));
  fake.nodes.clear();
  for (const id of ['1', '2', '3', '4', '5', '6']) add(id, '0.2.0');
  assert.equal((await fake.swarm(['node', 'ls'])).err, '');
  add('7', '0.3.0');
  assert.equal(
    (await fake.swarm(['node', 'ls'])).err,
    'Warning: nodes run different versions of swarm-ts: ' +
      '0.2.0 (host-1, host-2, host-3, host-4, host-5 and 1 more), 0.3.0 (host-7)\n',
  );
  assert.equal((await fake.swarm(['node', 'ls', '--format', '{{.SwarmVersion}}'])).err, '');
});

test('node commands', async () => {
  assert.match((await fake.swarm(['node', 'ls'])).out, /^n1 \* +host-1 +Ready +Active +Leader/m);
  assert.equal(
    (await fake.swarm(['node', 'update', '--availability', 'drain', '--label-add', 'zone=a', 'self'])).out,
    'self\n',
  );
  const [update] = fake.sent('UpdateNode') as { ref: string; spec: { availability: string; labels: object } }[];
  assert.deepEqual(
    [update?.ref, update?.spec.availability, { ...update?.spec.labels }],
    ['n1', 'drain', { zone: 'a' }],
  );
  const noLabel = await fake.swarm(['node', 'update', '--label-rm', 'nope', 'n1']);
  assert.deepEqual([noLabel.code, noLabel.err], [1, "Error: key nope doesn't exist in node's labels\n"]);
  assert.match(
    (await fake.swarm(['node', 'update', '--availability', 'off', 'n1'])).err,
    /one of active, pause, drain/,
  );
  assert.match((await fake.swarm(['node', 'inspect', '--pretty', 'n1'])).out, /Hostname: +\thost-1/);
});

test('node rm of a node that is up says how to remove it', async () => {
  fake.onRequest = (method) => {
    if (method === 'RemoveNode') throw swarmError('NODE_NOT_DOWN', { id: 'n1' });
  };
  const { code, err } = await fake.swarm(['node', 'rm', 'n1']);
  assert.equal(code, 1);
  assert.match(
    err,
    /is not down and can't be removed\nRun "swarm leave" on the node first\. If you cannot, use --force\.\n$/,
  );
});

test('node rm --force warns of containers that keep running, on a node that was up', async () => {
  fake.nodes.set('n2', makeNode({ id: 'n2', status: { state: 'down' }, description: { hostname: 'host-2' } }));
  const { code, out, err } = await fake.swarm(['node', 'rm', '--force', 'n1', 'n2']);
  assert.deepEqual([code, out], [0, 'n1\nn2\n']);
  assert.match(err, /^Warning: node host-1 is still running, and so are its containers\..*run "swarm leave".*\n$/);
  assert.deepEqual(await fake.swarm(['node', 'rm', 'n2']), { code: 0, out: 'n2\n', err: '' });
});

test('node rm --force does not advise "swarm leave" on a host that is another node now', async () => {
  const status = { state: 'ready', addr: '10.0.0.7' } as const;
  const description = { hostname: 'host-7', data_path_addr: status.addr };
  const faults = [{ code: 'former_swarm', text: '1 container', advice: 'Run "docker rm a"' }];
  fake.nodes.set('old', makeNode({ id: 'old', created_at: '2026-01-01T00:00:00Z', status, description }));
  const successor = { id: 'new', created_at: '2026-01-02T00:00:00Z', status, description: { ...description, faults } };
  fake.nodes.set('new', makeNode(successor));
  assert.match((await fake.swarm(['node', 'rm', '--force', 'new'])).err, /run "swarm leave" on that node/);
  fake.nodes.set('new', makeNode(successor));
  const { err } = await fake.swarm(['node', 'rm', '--force', 'old']);
  assert.equal(err, 'Warning: its host is node host-7 now, and still has 1 container. Run "docker rm a".\n');
});

test('without a daemon the error says what to do; for an unknown command it suggests the right one', async () => {
  const gone = await fake.swarm(['--host', 'unix:///nowhere/swarm.sock', 'service', 'ls']);
  assert.equal(gone.code, 1);
  assert.match(gone.err, /^Error: Cannot connect to swarmd at unix:\/\/\/nowhere\/swarm\.sock\. Is it running\?/);
  for (const command of ['top', 'stats']) {
    const { err } = await fake.swarm(['--host', `unix://${fake.dir}/swarm.sock/x`, command, 'web']);
    assert.match(err, /^Error: Cannot connect to swarmd at unix:.*\/swarm\.sock\S*\. Is it running\?/);
  }
  assert.match((await fake.swarm(['--host', 'http://x:1', 'node', 'ls'])).err, /invalid --host "http:\/\/x:1"/);
  const wrong = await fake.swarm(['service', 'crate', 'nginx']);
  assert.equal(wrong.code, 1);
  assert.match(wrong.err, /Did you mean "swarm service create"\?/);
  const help = await fake.swarm(['service', 'create', '--help']);
  assert.deepEqual([help.code, help.err], [0, '']);
});

test('the error for a user without permission for the socket says who may use it', () => {
  const { code, message } = createUnreachableError(
    'unix:///s',
    Object.assign(new Error('connect EACCES /s'), { code: 'EACCES' }),
  );
  assert.equal(code, 'UNREACHABLE');
  assert.equal(
    message,
    'This user may not use the socket unix:///s. Run the command as root, or as a member of the group that owns the socket.',
  );
});

test('init starts the daemon, and shows the end of its log when it dies', async () => {
  const script = join(fake.dir, 'swarmd.mjs');
  const start = () =>
    fake.swarm(
      [
        'init',
        '--host',
        `unix://${fake.dir}/other.sock`,
        '--state-dir',
        join(fake.dir, 'state'),
        '--engine',
        'unix:///e',
      ],
      {
        swarmd: [process.execPath, script],
      },
    );
  writeFileSync(script, `console.error('cannot do ' + process.argv.slice(2).join(' ')); process.exit(3);`);
  const died = await start();
  assert.equal(died.code, 1);
  assert.match(
    died.err,
    /swarmd did not start: it ended with exit code 3\. Last lines of .*state\/swarmd\.log:\ncannot do --state-dir .*state --host unix:.*other\.sock --engine unix:\/\/\/e/,
  );
  // If swarmd listens, the command sends its request. This one closes every connection.
  writeFileSync(
    script,
    `import net from 'node:net'; net.createServer((s) => { s.destroy(); if (++n > 1) process.exit(); }).listen('${fake.dir}/other.sock'); let n = 0;`,
  );
  assert.match((await start()).err, /^Error: Cannot connect to swarmd/);
});

test('init warns of a 1:1 NAT, unless the user has chosen the address', async () => {
  const env = { SSH_CONNECTION: '198.51.100.1 50000 10.0.0.1 22' };
  const init = async (...flags: string[]) => (await fake.swarm(['init', '--host', fake.host, ...flags], { env })).err;
  assert.match(await init(), /^Warning: this host is behind NAT/);
  assert.match(await init('--data-path-port', '7000'), /UDP 7001 /);
  assert.doesNotMatch(await init('--advertise-addr', '10.0.0.1'), /NAT/);
});
