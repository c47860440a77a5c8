// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { Lab } from '../../lab/lab.js';
import { until } from '../../lab/run.js';
import { LabSsh } from '../../lab/ssh.js';
import { folder } from '../folder.js';
import { assertShownIn } from '../printed.js';

const HOSTS = ['h1', 'h2', 'h3'];
const SERVES = "sh -c 'echo $$HOST >>/www/files/hosts; date >>/var/log/web/starts; exec httpd -f -h /www'";
const KEEPS = "sh -c 'date >>/data/starts; trap exit TERM; sleep 100000 & wait'";

test('migrate: a stack of a Docker Swarm continues in a new swarm, with its secrets, data, hosts and pipeline', async (t) => {
  const lab = await Lab.up({ name: `e2e-${process.pid}-migrate`, hosts: HOSTS.length, owned: true });
  t.after(() => lab.down());
  const write = folder(t);
  const on = (host: string, command: string): Promise<string> => lab.must(host, ['bash', '-c', command]);
  const password = write('password', 'päss', '');
  const page = write('page', 'hello');
  const stack = write(
    'shop.yml',
    'version: "3.8"',
    'services:',
    `  web: {image: busybox, command: "${SERVES}", ports: ["8080:80"], secrets: [password], networks: [front],`,
    '    volumes: ["files:/www/files", "logs:/var/log/web"], environment: {HOST: "{{.Node.Hostname}}"},',
    '    configs: [{source: page, target: /www/index.html}], deploy: {replicas: 3}, stop_signal: SIGKILL}',
    `  db: {image: busybox, command: "${KEEPS}", volumes: ["data:/data"], networks: [front],`,
    '    deploy: {placement: {constraints: [node.labels.disk==ssd]}}}',
    'volumes: {data: {}, files: {}, logs: {}}',
    'networks: {front: {ipam: {config: [{subnet: 10.9.8.0/24}]}}}',
    `secrets: {password: {file: ${password}}}`,
    `configs: {page: {file: ${page}}}`,
  );
  const file = '/run/swarm.json';

  await on('h1', 'docker swarm init --advertise-addr eth0');
  const token = (await on('h1', 'docker swarm join-token -q worker')).trim();
  for (const host of HOSTS.slice(1)) await on(host, `docker swarm join --token ${token} h1:2377`);
  await on('h1', `docker node update --label-add disk=ssd h2 && docker stack deploy -c ${stack} shop`);
  const started = 'docker exec $(docker ps -q -f name=shop_db) cat /data/starts';
  await until('the stack runs in the old swarm', async () => {
    const states = await on('h1', 'docker stack ps -f desired-state=running --format "{{.CurrentState}}" shop');
    return states.match(/^Running/gm)?.length === 4;
  });
  const before = await on('h2', started);
  const services = await on('h1', 'docker service ls -q');
  assertShownIn(
    'migrate.md',
    'swarm migrate save swarm.json',
    await on('h1', 'cd /run; swarm migrate save swarm.json 2>&1'),
  );
  assert.equal(await on('h1', 'docker service ls -q'), services, 'nothing is left in the old swarm');
  assert.match(await on('h1', `stat -c %a ${file}`), /^600$/m);

  await on('h1', 'docker node ls -q | xargs -n 1 docker node update --availability drain');
  await until('the services have stopped', async () => {
    const left = await Promise.all(HOSTS.map((host) => on(host, 'docker ps -q')));
    return left.join('') === '';
  });
  for (const host of HOSTS) await on(host, 'docker swarm leave --force');
  await Promise.all(HOSTS.map((host) => lab.startSwarmd(host)));
  await on('h1', 'swarm init --advertise-addr eth0');
  const newToken = (await on('h1', 'swarm join-token -q worker')).trim();
  for (const host of HOSTS.slice(1)) await on(host, `swarm join --token ${newToken} h1:2377`);
  assertShownIn('migrate.md', 'swarm migrate load swarm.json', await on('h1', `swarm migrate load ${file} 2>&1`));

  const after = await on('h2', started);
  assert.ok(after.startsWith(before) && after.length > before.length, 'the data is that of before');
  assert.equal((await on('h1', 'wget -qO- http://h2:8080/')).trim(), 'hello');
  assert.equal(await on('h1', 'swarm exec shop_web cat /run/secrets/password'), await on('h1', `cat ${password}`));
  assert.match(await on('h1', 'swarm network inspect -f "{{json .IPAM}}" shop_front'), /"10\.9\.8\.0\/24"/);
  assert.match(await on('h1', 'swarm stack ls'), /^shop +2$/m);
  const again = await lab.exec('h1', ['swarm', 'migrate', 'load', file]);
  assert.deepEqual([again.code, again.stdout], [0, '']);
  assert.match(again.stderr, /^Nothing to create/m);

  /** Each start of a replica has added the name of its host to the volume, also in the Docker Swarm. */
  const servesFrom = (hosts: readonly string[]): Promise<unknown> =>
    until(`visitors get the files that ${hosts.join(', ')} had before`, async () => {
      const script = 'for i in $(seq 30); do wget -T 2 -qO- http://h1:8080/files/hosts | head -2 | xargs; done';
      const answers = new Set((await on('h1', script)).trim().split('\n'));
      return [...answers].sort().join() === hosts.map((host) => `${host} ${host}`).join();
    });
  const assertNoProblem = async (): Promise<void> => {
    const { stdout } = await lab.exec('h1', ['swarm', 'status']);
    assert.match(stdout, /^No problems|^All is well/m);
    assert.doesNotMatch(stdout, /depend on one host/);
  };
  await servesFrom(HOSTS);
  await assertNoProblem();

  // The pipeline deploys the same file with the same command, and only has another address.
  const ssh = await LabSsh.of(lab);
  await ssh.serve('h1');
  const env = Object.entries({ ...(await ssh.client('h2')), DOCKER_HOST: 'ssh://root@h1/run/swarm/docker.sock' });
  const deploy = ['docker', 'stack', 'deploy', '--detach=false', '-c', stack, 'shop'];
  await lab.must('h2', ['env', ...env.map((entry) => entry.join('=')), ...deploy]);
  assert.doesNotMatch(await on('h1', 'swarm service inspect -f "{{json .Spec}}" shop_db'), /node\.hostname/);
  await servesFrom(HOSTS);
  assert.ok((await on('h2', started)).startsWith(after), 'the database stays with its data');
  await assertNoProblem();

  await lab.powerOff('h3');
  await until('three replicas run on the other hosts', async () => {
    const running = await Promise.all(['h1', 'h2'].map((host) => on(host, 'docker ps -q -f name=shop_web')));
    return running.join('').trim().split('\n').length === 3;
  });
  await servesFrom(['h1', 'h2']);
});
