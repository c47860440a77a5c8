// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { Lab } from '../../lab/lab.js';
import { until } from '../../lab/run.js';

const errorsOf = (stderr: string): string[] => stderr.match(/Error: network .*/g) ?? [];

test('migrate: save names the networks that load refuses, and an encrypted ingress network is carried over', async (t) => {
  const lab = await Lab.up({ name: `e2e-${process.pid}-migrate-networks`, hosts: 2, owned: true });
  t.after(() => lab.down());
  const on = (host: string, command: string): Promise<string> => lab.must(host, ['bash', '-c', command]);
  const file = '/run/swarm.json';

  await on('h1', 'docker swarm init --advertise-addr eth0');
  await until('Docker has removed its ingress network', async () => {
    await lab.exec('h1', ['bash', '-c', 'yes | docker network rm ingress']);
    return !/ingress/.test(await on('h1', 'docker network ls'));
  });
  for (const network of [
    '-d overlay --ingress --opt encrypted --subnet 10.77.0.0/22 mesh',
    '-d overlay --subnet 10.0.0.0/24 first',
    '-d overlay --subnet 10.1.0.0/24 --subnet 10.2.0.0/24 two',
    '-d macvlan --scope swarm lan',
  ])
    await on('h1', `docker network create ${network}`);
  const web = "--constraint node.hostname==h2 busybox sh -c 'echo hello >/tmp/index.html; httpd -f -h /tmp'";
  await on('h1', `docker service create -d --no-resolve-image --name web --network first -p 8080:80 ${web}`);
  const saved = await lab.exec('h1', ['swarm', 'migrate', 'save', file]);
  assert.equal(saved.code, 1);
  assert.match(
    errorsOf(saved.stderr).join('\n'),
    /^Error: network lan: .*macvlan.*\nError: network two: .*$/,
    saved.stderr,
  );

  await on('h1', 'docker service rm web && docker swarm leave --force');
  await Promise.all(['h1', 'h2'].map((host) => lab.startSwarmd(host)));
  await on('h1', 'swarm init --advertise-addr eth0');
  await on('h2', `swarm join --token ${(await on('h1', 'swarm join-token -q worker')).trim()} h1:2377`);
  const loaded = await lab.exec('h1', ['swarm', 'migrate', 'load', file]);
  assert.deepEqual(errorsOf(loaded.stderr), errorsOf(saved.stderr));
  assert.match(loaded.stdout, /^Created service web$/m, loaded.stderr);

  assert.match(await on('h1', 'swarm network inspect -f "{{.Ingress}} {{json .Options}}" mesh'), /^true .*"encrypted"/);
  assert.match(await on('h1', 'swarm network inspect -f "{{json .IPAM}}" first'), /"10\.0\.0\.0\/24"/);
  await until('h1 passes a request on to the task on h2', async () => {
    return (await lab.exec('h1', ['curl', '-s', '-m', '5', 'http://h1:8080/'])).stdout === 'hello\n';
  });
  assert.match(await on('h1', 'wg show all transfer'), /\t[1-9]\d*\t[1-9]\d*$/m, 'it went through the tunnel');
});
