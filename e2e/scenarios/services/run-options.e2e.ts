// Tier: promises
// Software: current
import assert from 'node:assert/strict';
import { must } from '../../../lib/assert.js';
import type { Cluster } from '../cluster.js';
import { stories } from '../stories.js';

const story = stories(1);
const LOOP = ['busybox', 'sh', '-c', 'trap "exit 0" TERM; sleep 100000 & wait'];
const KIB = 1024;

/** Runs a shell command in the only running container of a service. */
async function inside(cluster: Cluster, service: string, command: string): Promise<string> {
  const running = (await cluster.containers('h1', service)).filter((container) => container.running);
  const id = must(running[0], `a container of ${service}`).id;
  return (await cluster.lab.must('h1', ['docker', 'exec', id, 'sh', '-c', command])).trim();
}

story('refusals: errors name the mistake and the correct form, and nothing is changed', async (cluster) => {
  const secret = (name: string, input: string | Uint8Array) =>
    cluster.lab.exec('h1', ['swarm', 'secret', 'create', name, '-'], { input });
  const config = (name: string, input: string | Uint8Array) =>
    cluster.lab.exec('h1', ['swarm', 'config', 'create', name, '-'], { input });
  assert.equal((await secret('key', 'open sesame')).code, 0);
  assert.equal((await config('page', 'hello')).code, 0);
  const files = ['--secret', 'key', '--config', 'source=page,target=/page'];
  await cluster.swarm('service', 'create', '-d', '--name', 'web', ...files, ...LOOP);

  const create = (...flags: string[]) => cluster.trySwarm('service', 'create', '-d', '--name', 'x', ...flags, ...LOOP);
  const cases: [string, Promise<{ code: number; stderr: string }>, RegExp][] = [
    [
      'a secret in use',
      cluster.trySwarm('secret', 'rm', 'key'),
      /secret 'key' is in use by the following service: web/,
    ],
    [
      'a config in use',
      cluster.trySwarm('config', 'rm', 'page'),
      /config 'page' is in use by the following service: web/,
    ],
    ['a name that is taken', secret('key', 'other'), /secret key already exists/],
    [
      'a service name that is taken',
      cluster.trySwarm('service', 'create', '-d', '--name', 'web', ...LOOP),
      /web.* (name conflicts|already exists|in use)/,
    ],
    ['an unknown secret', create('--secret', 'nokey'), /secret not found: nokey/],
    ['an unknown config', create('--config', 'nopage'), /config not found: nopage/],
    ['an unknown service', cluster.trySwarm('service', 'inspect', 'nobody'), /nobody/],
    ['a long name', secret('k'.repeat(65), 'x'), /64/],
    ['a large secret', secret('large', new Uint8Array(500 * KIB + 1)), /less than 512000 bytes/],
    ['a large config', config('large', new Uint8Array(1000 * KIB + 1)), /less than 1024000 bytes/],
    ['an empty secret', secret('empty', ''), /data is empty/],
    ['a constraint without an operator', create('--constraint', 'node.role=manager'), /node\.role=manager/],
    ['a bad duration', create('--restart-delay', 'soon'), /soon/],
    ['a bad size', create('--limit-memory', 'much'), /much/],
    ['a bad mode', create('--mode', 'sometimes'), /sometimes/],
    ['a bad capability', create('--cap-add', 'FLY HIGH'), /FLY HIGH/i],
    [
      'two secrets at one place',
      create('--secret', 'source=key,target=a', '--secret', 'source=key,target=a'),
      /duplicate secret target for key not allowed/,
    ],
    ['a template of no field', create('--env', 'A={{.Node.Colour}}'), /Colour/],
    ['an update on a job', create('--mode', 'replicated-job', '--update-parallelism', '2'), /update.*job|job.*update/i],
    ['a negative scale', cluster.trySwarm('service', 'scale', 'web=-1'), /-1/],
    ['an unknown service to update', cluster.trySwarm('service', 'update', '--replicas', '2', 'nobody'), /nobody/],
  ];
  for (const [what, outcome, words] of cases) {
    const { code, stderr } = await outcome;
    assert.equal(code, 1, `${what}: ${stderr}`);
    assert.ok(words.test(stderr), `${what}: ${stderr}`);
  }
  assert.equal(await cluster.swarm('service', 'ls', '--format', '{{.Name}}'), 'web\n');
  assert.equal(await cluster.swarm('secret', 'ls', '--format', '{{.Name}}'), 'key\n');
  assert.equal(await cluster.swarm('config', 'ls', '--format', '{{.Name}}'), 'page\n');
  assert.equal(
    (await secret('exact', new Uint8Array(500 * KIB).fill(65))).code,
    1,
    'less than 500 KiB, as Docker has it',
  );
  await cluster.swarm('service', 'rm', 'web');
  await cluster.swarm('secret', 'rm', 'key');
});

story('options: a service supports the options of docker run', async (cluster) => {
  await cluster.lab.must('h1', ['mkdir', '-p', '/run/lab/shared']);
  const flags = [
    ['--entrypoint', 'sh', '--init', '--read-only', '--workdir', '/var', '--user', '1000:1000', '--group', '2000'],
    [
      '--env',
      'A=1',
      '--env',
      'WHERE={{.Node.Hostname}}.{{.Task.Slot}}',
      '--hostname',
      '{{.Service.Name}}-{{.Task.Slot}}',
    ],
    [
      '--cap-drop',
      'ALL',
      '--cap-add',
      'net_admin',
      '--sysctl',
      'net.ipv4.ip_forward=1',
      '--ulimit',
      'core=51200:102400',
    ],
    ['--dns', '10.77.0.9', '--dns-search', 'lab.example', '--dns-option', 'ndots:2', '--host', 'db:10.1.2.3'],
    ['--limit-memory', '64m', '--limit-cpu', '0.5', '--limit-pids', '50', '--shm-size', '8m'],
    ['--mount', 'type=tmpfs,target=/scratch,tmpfs-size=1m,tmpfs-mode=1777'],
    ['--mount', 'type=volume,source={{.Service.Name}}-{{.Task.Slot}},target=/data'],
    ['--mount', 'type=bind,source=/run/lab/shared,target=/shared,readonly'],
    ['--security-opt', 'no-new-privileges', '--stop-signal', 'SIGINT', '--container-label', 'tier=front'],
    ['--log-driver', 'json-file', '--log-opt', 'max-size=1m'],
  ];
  await cluster.swarm('service', 'create', '--name', 'web', ...flags.flat(), 'busybox', '-c', 'sleep 100000 & wait');
  const facts = {
    'id -u; id -G': '1000\n1000 2000',
    'hostname; pwd': 'web-1\n/var',
    'echo $A $WHERE': '1 h1.1',
    'cat /proc/sys/net/ipv4/ip_forward': '1',
    // in blocks of 512 bytes; tests no limit of open files, because runc sometimes changes that itself
    'ulimit -Sc; ulimit -Hc': '100\n200',
    'grep -c "^nameserver 10.77.0.9\\|^search lab.example\\|^options ndots:2" /etc/resolv.conf': '3',
    'grep 10.1.2.3 /etc/hosts': '10.1.2.3\tdb',
    'touch /x 2>/dev/null || echo read-only': 'read-only',
    'touch /shared/x 2>/dev/null || echo read-only': 'read-only',
    'touch /scratch/x; stat -f -c %T /scratch': 'tmpfs',
    'grep NoNewPrivs /proc/self/status | tr -d "\\t"': 'NoNewPrivs:1',
    'cat /proc/1/comm': 'docker-init',
  };
  for (const [command, expected] of Object.entries(facts))
    assert.equal(await inside(cluster, 'web', command), expected, command);
  const [container] = await cluster.containers('h1', 'web');
  const { HostConfig, Config } = await cluster
    .engine('h1')
    .getContainer(container?.id ?? '')
    .inspect();
  assert.deepEqual([HostConfig.CapAdd, HostConfig.CapDrop], [['CAP_NET_ADMIN'], ['ALL']]);
  assert.deepEqual(
    [HostConfig.Memory, HostConfig.NanoCpus, HostConfig.PidsLimit, HostConfig.ShmSize],
    [64 * 2 ** 20, 5e8, 50, 8 * 2 ** 20],
  );
  const signal = ['docker', 'inspect', '--format', '{{.Config.StopSignal}}', container?.id ?? ''];
  assert.equal(await cluster.lab.must('h1', signal), 'SIGINT\n');
  assert.equal(Config.Labels['tier'], 'front');
  assert.match(await cluster.lab.must('h1', ['docker', 'volume', 'ls', '-q']), /^web-1$/m);

  await cluster.swarm(
    'service',
    'update',
    '--update-monitor',
    '1s',
    '--env-rm',
    'A',
    '--cap-add',
    'net_raw',
    '--sysctl-rm',
    'net.ipv4.ip_forward',
    '--ulimit-rm',
    'core',
    '--host-rm',
    'db:10.1.2.3',
    'web',
  );
  assert.equal(await inside(cluster, 'web', 'echo "[$A]"'), '[]');
  assert.equal(await inside(cluster, 'web', 'grep -c 10.1.2.3 /etc/hosts || true'), '0');
});

story(
  "options: a privileged task, or one with devices, runs only if the node's administrator allows it",
  async (cluster) => {
    await cluster.swarm('service', 'create', '-d', '--name', 'root', '--privileged', ...LOOP);
    await cluster.swarm('service', 'create', '-d', '--name', 'tun', '--device', '/dev/zero:/dev/nil:r', ...LOOP);
    await cluster.until('both wait and say why', () =>
      ['root', 'tun'].every((name) =>
        cluster.tasks(name).some(({ status }) => status.state === 'pending' && /allow/.test(status.err)),
      ),
    );
    await cluster.lab.kill('h1', 'swarmd', 'SIGTERM');
    await cluster.lab.startSwarmd('h1', ['--allow', 'privileged,devices']);
    await cluster.until('the one with a device runs', () => cluster.running('tun').length === 1);
    assert.equal(await inside(cluster, 'tun', 'head -c 3 /dev/nil | wc -c'), '3');
    // Checks only the request to the engine. This machine may be a container itself, and unable to start such a
    // container.
    await cluster.until('the engine was asked for the other', () =>
      cluster.tasks('root').some(({ status }) => status.container_status !== null),
    );
    const [container] = await cluster.containers('h1', 'root');
    const { HostConfig } = await cluster.engine('h1').getContainer(must(container, 'a container of root').id).inspect();
    assert.equal(HostConfig.Privileged, true);
  },
);
