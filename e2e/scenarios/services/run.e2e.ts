// Tier: promises
// Software: current
import assert from 'node:assert/strict';
import test from 'node:test';
import { until, type Result } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';

const HOSTS = ['h1', 'h2'];

const shop = (version: number): string => `
x-app: &app
  image: busybox
  init: true
  stop_grace_period: 1s
  deploy: { placement: { constraints: [node.hostname==h2] }, update_config: { monitor: 100ms } }
services:
  web:
    <<: *app
    command: [sh, -c, 'echo web > index.html; exec httpd -f -p 8080']
    environment: { VERSION: '${version}' }
    ports: ['8000:8080']
    secrets: [key]
    configs: [motd]
  db:
    <<: *app
    command: [sh, -c, 'echo started >> /data/log; exec sleep 1d']
    volumes: ['db:/data']
volumes: { db: {} }
secrets: { key: { file: key.txt } }
configs: { motd: { content: hello } }
`;

test('run: one task with the settings of a service, on another node', async (t) => {
  const cluster = await Cluster.up(t, 2);
  const { lab } = cluster;
  const chapter = chapters(t);
  const write = folder(t);
  write('key.txt', 'the key');
  const deploy = (version: number): Promise<string> =>
    cluster.swarm(
      'stack',
      'deploy',
      '--resolve-image',
      'never',
      '--prune',
      '-c',
      write('shop.yml', shop(version)),
      'shop',
    );
  const type = (line: string, input?: string | Buffer): Promise<Result> =>
    lab.exec('h1', ['bash', '-o', 'pipefail', '-c', line], { input, env: { SWARM_AUTHOR: 'ada' } });
  const does = async (line: string, input?: string | Buffer): Promise<string> => {
    const { code, stdout, stderr } = await type(line, input);
    assert.equal(code, 0, `${line}: ${stderr}`);
    return stdout.trim();
  };
  const containers = async (...flags: string[]): Promise<string[]> => {
    const lists = HOSTS.map((host) => lab.must(host, ['docker', 'ps', '-q', '--filter', 'name=\\.run\\.', ...flags]));
    return (await Promise.all(lists)).join('').split('\n').filter(Boolean);
  };
  const runs = (count: number) => until(`${count} runs`, async () => (await containers()).length === count);
  const allAreGone = () => until('no container of a run is left', async () => (await containers('-a')).length === 0);
  await deploy(1);

  await chapter('it has the variables, files and networks, and ends with the code of its command', async () => {
    const script = 'echo $VERSION $MORE $(cat /run/secrets/key /motd) $(wget -qO- web:8080); echo oh >&2; exit 7';
    const { code, stdout, stderr } = await type(`swarm run -e MORE=2 shop_web sh -c '${script}'`);
    assert.deepEqual([code, stdout, stderr.split('\n').at(-2)], [7, '1 2 the key hello web\n', 'oh']);
    const missing = await type('swarm run --entrypoint nothing shop_web at-all');
    assert.deepEqual([missing.code, /nothing/.test(missing.stderr)], [127, true]);
    assert.match((await type('swarm run shop_web --volumes write ls')).stderr, /put --volumes before the service/);
    const unstarted = await type('swarm run --user nobody-at-all shop_web true');
    assert.deepEqual([unstarted.code, /did not start: .*nobody-at-all/.test(unstarted.stderr)], [125, true]);
    await allAreGone();
    assert.match(
      await does('swarm timeline shop'),
      /ada started shop_web.run on h2: sh -c 'echo[^]*ended with exit code 7/,
    );
  });

  await chapter('piped bytes pass unchanged, and a terminal has its size', async () => {
    const sums = await does(
      'head -c 5000000 /dev/urandom > /run/in; md5sum < /run/in; swarm run shop_web -- cat < /run/in | md5sum',
    );
    assert.equal(new Set(sums.split('\n')).size, 1);
    const typed =
      'stty rows 33 cols 99; swarm run shop_web sh -c "until stty size | grep 33.99; do sleep 0.1; done; exit 5"';
    const screen = await does(
      `mkfifo /run/keys; script -qec '${typed}' /dev/null <> /run/keys || echo "ended with $?"`,
    );
    assert.match(screen, /33 99[^]*ended with 5/);
  });

  await chapter('it gets no traffic, outlasts a deploy, and stops at Ctrl-C', async () => {
    const server = 'echo run > index.html; exec httpd -f -p 8080';
    const serving = type(`echo $$ > /run/pid; exec swarm run shop_web sh -c '${server}'`);
    await runs(1);
    const before = await containers();
    await deploy(2);
    const visits =
      'for i in $(seq 10); do for name in web shop_web tasks.web 1.tasks.web; do wget -qO- $name:8080; done; done';
    assert.equal(await does(`swarm exec shop_db sh -c '${visits}' | sort -u`), 'web');
    assert.equal(await does(`for i in $(seq 10); do curl -s ${lab.address('h1')}:8000; done | sort -u`), 'web');
    assert.match(
      await does('swarm stack services shop; swarm status'),
      /shop_web .* 1\/1[^]*(All is well|No problems)/,
    );
    assert.deepEqual(await containers(), before);
    await does('kill -INT $(cat /run/pid)');
    assert.equal((await serving).code, 130);
    await allAreGone();
  });

  await chapter('it reads the volume of a running database, and writes to that of a stopped one', async () => {
    const reading = await type(`swarm run shop_db sh -c 'cat /data/log; echo no >> /data/log'`);
    assert.deepEqual([reading.code, reading.stdout], [1, 'started\n']);
    assert.match(reading.stderr, /Read-only, since shop_db may write there: \/data/);
    await does('swarm service stop shop_db');
    const repair = 'until rm /data/go 2>/dev/null; do sleep 0.1; done; echo repaired >> /data/log';
    const repairing = does(`swarm run shop_db sh -c '${repair}'`);
    await runs(1);
    await does('swarm service start --detach shop_db');
    await cluster.until('the database waits', () =>
      cluster.tasks('shop_db').some(({ status }) => status.err.includes('swarm run')),
    );
    await lab.must('h2', ['docker', 'exec', ...(await containers()), 'touch', '/data/go']);
    await repairing;
    await until(
      'it has started afterwards',
      async () => (await type('swarm exec shop_db cat /data/log')).stdout === 'started\nrepaired\nstarted\n',
    );
  });

  await chapter('it never gets an empty volume', async () => {
    await does('swarm service stop shop_db');
    await allAreGone();
    await lab.must('h2', ['sh', '-c', 'docker container prune -f; docker volume rm shop_db']);
    const { code, stderr } = await type('swarm run shop_db touch /data/new');
    assert.deepEqual([code === 0, /shop_db/.test(stderr)], [false, true]);
    assert.equal(await lab.must('h2', ['docker', 'volume', 'ls', '-q']), '');
    assert.equal(await does('swarm run --volumes none shop_db echo without'), 'without');
  });

  await chapter('it starts while the service crashes, and ends with the service', async () => {
    await does('swarm service create --detach --no-resolve-image --init --name broken busybox false');
    await cluster.until('it crashes', () => cluster.tasks('broken').some(({ status }) => status.state === 'failed'));
    const waiting = type('swarm run broken sleep 1d');
    await runs(1);
    await does('swarm service rm broken');
    const { code, stderr } = await waiting;
    assert.deepEqual([code, /its service was removed/.test(stderr)], [125, true]);
    await allAreGone();
  });
});
