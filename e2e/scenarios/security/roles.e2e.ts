// Tier: promises
// Software: current
// Promise: Work from a laptop or a pipeline
// Failure: a pipeline reaches for a host and for another stack, and its certificate is revoked
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { STACK_LABEL } from '../../../model/labels.js';
import { Lab } from '../../lab/lab.js';
import { until } from '../../lab/run.js';
import { checkSealedLogs } from './sealed-logs.js';

const stack = (more = ''): string => `
services:
  web:
    image: busybox
    command: [sleep, "100000"]
    stop_grace_period: 0s
    environment: { KEY: hunter2 }
    secrets: [key]
    deploy: { placement: { constraints: [node.hostname==h2] } }
    ${more}
secrets:
  key: { file: key.txt }
`;

test('roles: swarm and the docker command get what their certificates allow, on a real engine', async (t) => {
  const lab = await Lab.up({ name: `roles-${process.pid}`, hosts: 3, owned: true });
  t.after(() => lab.down());
  const dir = mkdtempSync(join(tmpdir(), 'roles-')); // visible on all hosts
  t.after(() => rmSync(dir, { recursive: true }));
  const file = join(dir, 'stack.yml');
  writeFileSync(join(dir, 'key.txt'), 'the key');
  writeFileSync(file, stack());
  const page = ['--ui', `${lab.address('h1')}:2443`, '--ui-name', 'swarm.internal', '--ui-proxy', lab.address('h2')];
  await lab.startSwarmd('h1', ['--api', ':2376', ...page]);
  await lab.startSwarmd('h2', ['--metrics', `${lab.address('h2')}:9323`]);
  await lab.swarm('h1', ['init', '--advertise-addr', lab.address('h1')]);
  const token = (await lab.swarm('h1', ['join-token', '-q', 'worker'])).trim();
  await lab.swarm('h2', ['join', '--token', token, `${lab.address('h1')}:2377`]);
  await lab.swarm('h1', ['stack', 'deploy', '-c', file, 'bank']);
  await lab.must('h1', [
    'docker',
    'volume',
    'create',
    '-o',
    'type=cifs',
    '-o',
    'device=//x',
    '-o',
    'o=password=hunter2',
    'nas',
  ]);

  /** Returns what runs a line of the shell on h3, which is no member. */
  const holder = async (name: string, ...rights: string[]) => {
    const folder = (await lab.swarm('h1', ['access', 'add', name, ...rights, '--out', join(dir, name)])).trim();
    const host = `tcp://${lab.address('h1')}:2376`;
    const ofDocker = { DOCKER_HOST: host, DOCKER_TLS_VERIFY: '1', DOCKER_CERT_PATH: folder };
    const env = { ...ofDocker, SWARM_HOST: host, SWARM_CREDENTIALS: folder, SWARM_AUTHOR: 'job-7' };
    const run = (line: string) => lab.exec('h3', ['bash', '-o', 'pipefail', '-c', `cd ${dir} && ${line}`], { env });
    return {
      run,
      does: async (line: string): Promise<string> => {
        const { code, stdout, stderr } = await run(line);
        assert.equal(code, 0, `${line}: ${stderr}`);
        return stdout.trim();
      },
      isRefused: async (line: string, why: RegExp): Promise<void> => {
        const { code, stdout, stderr } = await run(line);
        assert.notEqual(code, 0, line);
        assert.match(stdout + stderr, why, line);
      },
    };
  };
  const ci = await holder('ci', '--role', 'deploy', '--stack', 'shop,blog');
  const vera = await holder('vera', '--role', 'view');
  const ada = await holder('ada', '--role', 'admin');
  await until('the API is served', async () => (await vera.run('docker version')).code === 0);

  await t.test('deploy works in its own stacks', async () => {
    await ci.does('swarm stack deploy -c stack.yml shop');
    await ci.does('docker stack deploy --detach=false -c stack.yml blog');
    for (const line of ['swarm exec shop_web', 'swarm run shop_web', 'docker exec blog_web.1'])
      assert.equal(await ci.does(`${line} cat /run/secrets/key`), 'the key');
    assert.match(await ci.does('swarm top shop_web'), /sleep 100000/);
    assert.match(await ci.does('swarm service inspect shop_web'), /KEY=hunter2/);
    writeFileSync(join(dir, 'key.txt'), 'another key');
    await ci.does('swarm stack deploy -c stack.yml shop && swarm stack rollback shop');
    await ci.does('swarm service scale shop_web=2 && swarm stack stop shop && swarm stack start shop');
    assert.match(await vera.does('swarm timeline shop'), /ci \(job-7\)/);
    await ci.does('docker stack rm blog');
  });

  await t.test('deploy reaches neither a host nor another stack', async () => {
    writeFileSync(join(dir, 'root.yml'), stack('volumes: ["/:/host"]'));
    await ci.isRefused('swarm stack deploy -c root.yml shop', /shop_web mounts \/ of its node/);
    await ci.isRefused('docker stack deploy -c root.yml blog', /blog_web: it mounts \/ of its node/);
    for (const line of ['swarm stack deploy -c stack.yml bank', 'swarm stack rm bank', 'swarm exec bank_web id'])
      await ci.isRefused(line, /ci may change only the stacks shop, blog/);
    await ci.isRefused('swarm run bank_web id', /ci may change only/);
    await ci.isRefused('docker exec bank_web.1 id', /ci may change only/);
    for (const line of [
      'swarm exec --privileged shop_web id',
      'docker run --rm busybox id',
      'swarm join-token worker',
      'swarm manager backup stolen',
      'swarm access add more --role admin',
    ])
      await ci.isRefused(line, /needs the role admin/);

    const images = () => lab.must('h2', ['docker', 'images', '-q', 'proxy:3']);
    await lab.must('h3', ['docker', 'tag', 'busybox', 'proxy:3']);
    await lab.must('h3', ['docker', 'save', '-o', join(dir, 'image.tar'), 'proxy:3']);
    await ci.isRefused('docker -H $DOCKER_HOST/node/h2 load -i image.tar', /and not the image proxy:3/);
    assert.equal(await images(), '');
  });

  await t.test('deploy gets no folder of a host by a volume that is left over', async () => {
    const folder = join(dir, 'of-the-host');
    mkdirSync(folder);
    const write = (name: string, volume: string): string => {
      const web = `{ image: busybox, command: [sh, -c, 'touch /d/${name}; exec sleep 100000'], init: true, volumes: [files:/d],
        deploy: { placement: { constraints: [node.hostname==h2] } } }`;
      writeFileSync(join(dir, `${name}.yml`), `{ services: { web: ${web} }, volumes: { files: ${volume} } }`);
      return join(dir, `${name}.yml`);
    };
    const asAdmin = (file: string) => lab.swarm('h1', ['stack', 'deploy', '-c', file, 'blog']);
    await asAdmin(write('first', `{ driver_opts: { type: none, o: bind, device: ${folder} } }`));
    await lab.swarm('h1', ['stack', 'rm', 'blog']);
    const why = /mounts the volume blog_files, which has a driver or options/;
    await ci.isRefused(`swarm stack deploy --accept split-data -c ${write('ci', '{}')} blog`, why);
    assert.deepEqual(readdirSync(folder), ['first']);

    await asAdmin(write('second', '{}'));
    await until('it runs for an administrator', () => readdirSync(folder).includes('second'));
    for (const line of ['swarm exec blog_web id', 'swarm stack deploy -c ci.yml blog']) await ci.isRefused(line, why);
    await lab.swarm('h1', ['stack', 'rm', 'blog']);
  });

  await t.test('deploy gets no volume of a purged stack, also if the managers have no record of it', async () => {
    const write = (name: string, volume: string, script: string): string => {
      const app = `{ image: busybox, command: [sh, -c, '${script}; exec sleep 100000'], stop_grace_period: 0s,
        volumes: ['${volume}:/d'], deploy: { placement: { constraints: [node.hostname==h2] } } }`;
      writeFileSync(join(dir, name), `{ services: { app: ${app} }, volumes: { ${volume}: {} } }`);
      return join(dir, name);
    };
    const deploy = (volume: string): string =>
      `swarm stack deploy -c ${write('reader.yml', volume, 'cat /d/file')} shop`;
    const why = /mounts the volume shop_db_\w+, which the stack shop_db has created.*stack share shop volume:shop_db_/;
    await lab.swarm('h1', ['stack', 'deploy', '-c', write('db.yml', 'data', 'echo private > /d/file'), 'shop_db']);
    await lab.swarm('h1', ['stack', 'rm', '--purge', '--yes', 'shop_db']);
    await lab.swarm('h1', ['stack', 'env', 'set', 'shop_db', 'Z=1']);
    await ci.isRefused(deploy('db_data'), why);
    assert.doesNotMatch(await ci.does('swarm service ls'), /shop_app/);

    const unknown = `docker volume create --label ${STACK_LABEL}=shop_db shop_db_old
      docker run --rm --network none -v shop_db_old:/d busybox sh -c 'echo private > /d/file'`;
    await lab.must('h2', ['bash', '-ec', unknown]);
    await ci.isRefused(deploy('db_old'), why);
    assert.match(await ci.does('swarm service ps --no-trunc shop_app'), /Rejected .*this task, which ci has caused/);
    for (const line of ['swarm run shop_app cat /d/file', 'swarm exec shop_app cat /d/file', 'swarm logs shop_app']) {
      const { stdout, stderr } = await ci.run(line);
      assert.doesNotMatch(stdout + stderr, /private/, line);
    }
    await ci.isRefused('swarm volume cp h2:shop_db_old -', /needs the role admin/);

    const trusted = await holder('trusted', '--role', 'deploy', '--stack', 'shop', '--share', 'volume:shop_db_data');
    await trusted.does(deploy('db_data'));
    assert.equal(await trusted.does('swarm exec shop_app cat /d/file'), 'private');
    await ci.does('swarm service rm shop_app');
  });

  await t.test('no published port takes a listener of ours', async () => {
    const create = (name: string, ports: number[]): string =>
      `swarm service create --name ${name} --network shop_default --stop-grace-period 0s ` +
      `${ports.map((port) => `-p ${port}:80`).join(' ')} busybox sh -c 'echo task > /index.html; httpd -f -h /'`;
    for (const port of [2443, 2378])
      await ci.isRefused(create('shop_ports', [port]), new RegExp(`publishes the port ${port}|uses it for --ui`));
    await ci.does(create('shop_ports', [443, 9323]));
    await lab.swarm('h1', ['service', 'update', '--publish-add', '2378:80', 'shop_ports']);
    const answer = async (host: string, url: string) => (await lab.exec(host, ['curl', '-s', '-m', '5', url])).stdout;
    for (const host of ['h1', 'h2'])
      await until(`${host} publishes the ports`, async () => (await answer(host, '127.0.0.1:2378')) === 'task\n');
    assert.match(await answer('h3', `${lab.address('h2')}:9323/metrics`), /^# HELP/m);
    assert.equal(await answer('h3', `${lab.address('h1')}:9323`), 'task\n');
    const link = await lab.must('h1', ['bash', '-c', 'read -r link < <(exec swarm ui); kill $!; echo "$link"']);
    assert.match(link, /^http:\/\/127\.0\.0\.1:(?!2378)\d+\/#token=/);
    await lab.swarm('h1', ['service', 'rm', 'shop_ports']);
  });

  await t.test('the name of a built image stands for its content', async () => {
    mkdirSync(join(dir, 'site'));
    writeFileSync(join(dir, 'site', 'page'), 'clean\n');
    writeFileSync(join(dir, 'site', 'Dockerfile'), 'FROM busybox\nCOPY page /\n');
    writeFileSync(join(dir, 'built.yml'), stack().replace('image: busybox', 'build: site'));
    const local = 'unset DOCKER_HOST DOCKER_TLS_VERIFY DOCKER_CERT_PATH;';
    const deploy = `${local} swarm stack deploy --build -c built.yml blog 2>&1`;
    const name = /Copied (\S+) to h2/.exec(await ci.does(deploy))?.[1] ?? assert.fail('h2 has got no image');
    assert.match(await vera.does('swarm timeline blog'), /ci sent the image swarm.internal\/blog\/web:\w+ to h2/);

    const idOn = (host: string) => lab.must(host, ['docker', 'images', '-q', name]);
    const before = [await idOn('h1'), await idOn('h2')];
    await ci.does(`${local} docker tag busybox ${name} && docker save -o other.tar ${name} && docker rmi ${name}`);
    for (const place of ['', '/node/h2']) {
      const load = `load -i ${join(dir, 'other.tar')}`;
      await ci.isRefused(`docker -H $DOCKER_HOST${place} ${load}`, /does not match the content/);
      await ada.isRefused(`docker -H $DOCKER_HOST${place} ${load}`, /does not match the content/);
    }
    assert.deepEqual([await idOn('h1'), await idOn('h2')], before);

    await lab.must('h2', ['docker', 'tag', 'busybox', name]); // as an earlier version has allowed
    writeFileSync(join(dir, 'built.yml'), stack().replace('image: busybox', 'build: {context: site, no_cache: true}'));
    const repair = await ci.does(deploy);
    assert.match(repair, /h2 had other content/);
    assert.doesNotMatch(repair, /Copied \S+ to h1/);
    assert.equal(await lab.must('h2', ['docker', 'run', '--rm', name, 'cat', '/page']), 'clean\n');
  });

  await t.test('no label of an image removes a volume, and what an earlier version has left goes', async () => {
    const half = 'com.docker.swarm.half-volume';
    const onWorker = (line: string) => lab.must('h2', ['bash', '-ec', line]);
    await onWorker(`docker volume create bank_archive; docker volume create bank_data
      docker import -c 'LABEL ${half}=bank_archive' - labelled < <(head -c 1024 /dev/zero)
      docker create --name kept labelled none
      docker create --label ${half}=copy-left -v copy-left:/volume busybox none`);
    await lab.must('h1', ['bash', '-ec', 'swarm volume cp --live h2:bank_data - > /dev/null']);
    const volumes = () => onWorker('docker volume ls -q');
    await until('the half copy is removed', async () => !(await volumes()).includes('copy-left'));
    assert.match(await volumes(), /^bank_archive$/m);
    assert.equal(await onWorker(`docker ps -a --filter label=${half} --format {{.Names}}`), 'kept\n');
  });

  await t.test('view reads, and sees no password', async () => {
    const reads = [
      ...['status', 'info', 'node ls', 'node ps h2', 'service ls', 'stack ls', 'stack ps bank', 'stack history bank'],
      ...['service inspect bank_web', 'service inspect --pretty bank_web', 'service history bank_web', 'logs bank_web'],
      ...['task why bank_web.1', 'timeline', 'stats --no-stream', 'secret ls', 'network ls', 'volume ls', 'alert ls'],
    ].map((words) => `swarm ${words}`);
    for (const line of [
      ...reads,
      'docker service inspect bank_web',
      'docker stack ps bank',
      'docker info',
      'curl -fsS --cacert vera/ca.pem --cert vera/cert.pem --key vera/key.pem ${DOCKER_HOST/tcp/https}/volumes | grep nas',
    ])
      assert.doesNotMatch(await vera.does(line), /hunter2|SWMTKN/, line);
    for (const line of ['swarm service scale bank_web=0', 'swarm exec bank_web id', 'docker service rm bank_web'])
      await vera.isRefused(line, /needs the role deploy, and vera has the role view/);
  });

  await t.test('view finds no sealed value in the logs of tasks that print it', () =>
    checkSealedLogs(lab, dir, vera.does),
  );

  await t.test('one certificate is revoked, and the other stays', async () => {
    assert.match(await lab.swarm('h1', ['access', 'ls']), /ci +deploy +shop, blog +certificate/);
    await lab.swarm('h1', ['access', 'revoke', 'ci']);
    for (const line of ['swarm service ls', 'docker service ls'])
      await ci.isRefused(line, /the certificate of ci was revoked/);
    await vera.does('swarm service ls');
  });
});
