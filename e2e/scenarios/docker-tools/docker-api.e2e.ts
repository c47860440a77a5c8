// Tier: promises
// Software: current
// Promise: Bring your Compose project and your Docker tools
// Failure: swarmd is killed under a container that uses its socket
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { assertEvery } from '../../../lib/testing/every.js';
import { Endpoint } from '../../docker-api/endpoint.js';
import { useButtons } from '../../docker-api/panel.js';
import { replay, SEQUENCES } from '../../docker-api/sequences.js';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

/** Number of `exec` calls. There are a fifth as many `run` calls. SWARM_COMMANDS changes the number. */
const COMMANDS = Number(process.env['SWARM_COMMANDS'] ?? 40);

/** Prints each wrong result. Prints nothing if no byte is lost. */
const SHORT_COMMANDS = `
docker run -d --name target busybox sleep 1000000 >/dev/null
say() { for i in $(seq "$1" 4 "$2"); do
  got=$(echo "line $i" | docker "\${@:3}" 2>&1) || echo "$3 $i ended with $?"
  [ "$got" = "line $i" ] || echo "$3 $i: $got"
done; }
for n in 1 2 3 4; do say $n ${COMMANDS} exec -i target cat & done; wait
for n in 1 2; do say $n ${COMMANDS / 5} run -i --rm busybox cat & done; wait
docker rm -f target >/dev/null`;

const ENGINE_S_OWN = `
check() { [ "$2" = "$3" ] || { echo "$1: $2, not $3"; }; }
head -c 3000000 /dev/urandom >bytes; sum=$(md5sum <bytes)
docker run -d --name box -p 18080:80 busybox sh -c 'echo out; echo err >&2; sleep 1000000' >/dev/null
docker cp bytes box:/tmp/there; docker cp box:/tmp/there back
check 'cp both ways' "$(md5sum <back)" "$sum"
check 'exec -i' "$(docker exec -i box md5sum <bytes)" "$sum"
check 'exec of much that does not read' "$(yes | docker exec -i box head -c 5000000 /dev/zero | wc -c)" 5000000
check 'exit code of exec' "$(docker exec box sh -c 'exit 7' || echo $?)" 7
check 'diff' "$(docker diff box | grep there)" 'A /tmp/there'
check 'port' "$(docker port box 80 | head -1)" 0.0.0.0:18080
check 'top' "$(docker top box -o pid,comm | grep -c sleep)" 1
check 'stats' "$(docker stats --no-stream --format '{{.Name}}' box)" box
check 'logs' "$(docker logs box 2>/dev/null)" out
docker logs -f box >followed 2>&1 & tailer=$!
(sleep 1; docker kill box >/dev/null) & check 'wait' "$(docker wait box)" 137; wait $tailer
check 'logs -f to the end' "$(sort followed | xargs)" 'err out'
docker export box | docker import - copy >/dev/null
check 'export and import' "$(docker run --rm copy md5sum /tmp/there | cut -c1-32)" "\${sum:0:32}"
docker rm box >/dev/null
printf 'FROM busybox\\nCOPY bytes /bytes\\n' >Dockerfile
DOCKER_BUILDKIT=0 docker build -q -t built . >/dev/null 2>&1
docker save built >image; docker rmi built >/dev/null; docker load <image >/dev/null
check 'build, save and load' "$(docker run --rm built md5sum /bytes | cut -c1-32)" "\${sum:0:32}"
docker volume create kept >/dev/null; docker run --rm -v kept:/v busybox sh -c 'echo kept >/v/a'
check 'volumes' "$(docker run --rm -v kept:/v busybox cat /v/a)" kept
docker volume rm kept >/dev/null
check 'the end of the input' "$(printf typed | docker run -i --rm busybox sh -c 'cat; echo " and ended"')" 'typed and ended'
check 'a refusal in place of an upgrade' "$(docker attach nosuch 2>&1 | grep -c 'No such container')" 1`;

/** The docker command of Debian 12 contains BuildKit. Later ones need a component that may be missing. */
const BUILDKIT = `
head -c 3000000 /dev/urandom >bytes; printf 'FROM busybox\\nCOPY bytes /bytes\\nRUN md5sum /bytes >/sum\\n' >Dockerfile
for docker in docker /usr/bin/docker; do
  said=$(DOCKER_BUILDKIT=1 $docker build -t kit . 2>&1) && break
  [[ $said == *'buildx component is missing'* ]] || { echo "$said"; exit 1; }
done
[[ $said == *'buildx component is missing'* ]] && echo none || { docker run --rm kit cut -c1-32 /sum; md5sum <bytes | cut -c1-32; }`;

/** The task ignores the stop signal, so it stays in the stack's network until it is killed. */
const STACK_AGAIN = `
cat >stack.yml <<'END'
version: "3.8"
services: {web: {image: busybox, command: sleep 1000000, stop_grace_period: 5s}}
END
deploy() { docker stack deploy -c stack.yml shop >/dev/null; }
running() { docker service ps -q -f desired-state=running shop_web | xargs -r docker inspect -f '{{.Status.State}}'; }
deploy; until [ "$(running)" = running ]; do sleep 0.2; done
docker stack rm shop >/dev/null; deploy; until [ "$(running)" = running ]; do sleep 0.2; done
docker network ls -q -f name=shop_default | wc -l
docker stack rm shop >/dev/null`;

const TALK = 'trap exit TERM; echo hello; sleep 1000000 & wait';
const READS = [
  'docker service ls',
  'docker service inspect web talk',
  'docker inspect --type task $(docker service ps -q talk)',
  'docker node inspect h1 h2',
  'docker network ls --filter scope=swarm',
  'docker network inspect elsewhere',
  'docker secret inspect key',
  'docker config inspect file',
];

interface Shown {
  Id: string;
  Name: string;
  Driver: string;
}

test("docker api: the docker command and other clients see the swarm and the host's engine as one", async (t) => {
  const cluster = await Cluster.up(t, 2);
  const [manager, worker] = [new Endpoint(cluster.lab, 'h1'), new Endpoint(cluster.lab, 'h2')];
  const chapter = chapters(t);

  await chapter('many short commands lose no byte', async () => {
    assert.equal(await manager.shell(SHORT_COMMANDS), '');
  });

  await chapter('all that is the engine’s works as with the engine', async () => {
    assert.equal(await manager.shell(ENGINE_S_OWN), '');
  });

  await t.test('BuildKit builds', async (inner) => {
    const [built, wanted] = (await manager.shell(BUILDKIT)).split('\n');
    if (built === 'none') return inner.skip('this machine has no client with BuildKit');
    assert.equal(built, wanted);
  });

  await chapter('containers that are run by hand are in overlays, on every node and at once', async () => {
    const id = await manager.docker('network', 'create', '-d', 'overlay', '--attachable', 'tools');
    const near = manager.docker('run', '-d', '--name', 'near', '--network', 'tools', 'busybox', 'sleep', '1000000');
    const far = worker.docker('run', '-d', '--name', 'far', '--network', 'tools', 'busybox', 'sleep', '1000000');
    await Promise.all([near, far]);
    const page = 'echo hello >/tmp/index.html; exec httpd -f -p 80 -h /tmp';
    const labels = ['--label', 'traefik.enable=true', '--container-label', 'kind=page'];
    await manager.docker(
      'service',
      'create',
      '-q',
      '--name',
      'web',
      '--network',
      'tools',
      ...labels,
      'busybox',
      'sh',
      '-c',
      page,
    );
    for (const [endpoint, name] of [
      [manager, 'near'],
      [worker, 'far'],
    ] as const) {
      await until(`${name} finds the service by its name`, async () => {
        const { stdout } = await endpoint.tryDocker(['exec', name, 'wget', '-qO-', 'http://web/']);
        return stdout === 'hello\n';
      });
      assert.equal(
        await endpoint.docker(
          'ps',
          '--filter',
          `network=${id}`,
          '--filter',
          `name=${name}`,
          '--format',
          '{{.Networks}}',
        ),
        'tools',
      );
      const shown = await endpoint.docker(
        'inspect',
        name,
        '-f',
        '{{json .NetworkSettings.Networks}} {{.HostConfig.NetworkMode}}',
      );
      assert.match(shown, new RegExp(`^{"tools":{.*"NetworkID":"${id}".*}} tools$`));
      const networks = await endpoint.get<Shown[]>('/networks');
      const bridges = networks.filter(({ Driver }) => Driver === 'bridge').map(({ Name }) => Name);
      assert.deepEqual(
        [bridges, networks.filter(({ Name }) => Name === 'tools').length],
        [['bridge'], 1],
        endpoint.host,
      );
    }
    await manager.docker('network', 'disconnect', 'tools', 'near');
    await manager.docker('network', 'connect', 'tools', 'near');
    const byId = await manager.docker('run', '--rm', '--network', id, 'busybox', 'echo', 'by id');
    assert.equal(byId, 'by id');
  });

  await chapter('what may not be joined is refused in Docker’s words', async () => {
    await manager.docker('network', 'create', '-d', 'overlay', 'closed');
    for (const [name, why] of [
      ['closed', 'PermissionDenied desc = network closed not manually attachable'],
      ['nosuch', 'NotFound desc = network nosuch not found'],
    ] as const) {
      const { code, stderr } = await manager.tryDocker(['run', '--rm', '--network', name, 'busybox', 'true']);
      assert.deepEqual(
        [code, stderr.includes(`Could not attach to network ${name}: rpc error: code = ${why}`)],
        [125, true],
        stderr,
      );
    }
    await manager.docker('network', 'rm', 'closed');
  });

  await chapter('who mounts Docker’s socket finds the swarm there, also when swarmd was started again', async () => {
    // The mounts allow a program of this machine to run in the container.
    const system = ['/usr', '/lib', '/lib64'].filter((folder) => existsSync(folder));
    const mounts = system.flatMap((folder) => ['--volume', `${folder}:${folder}:ro`]);
    const socket = ['--volume', '/var/run/docker.sock:/var/run/docker.sock'];
    const run = (name: string, ...options: string[]): Promise<string> =>
      manager.docker('run', '-d', '--name', name, ...options, ...mounts, ...socket, 'busybox', 'sleep', '1000000');
    await run('hand');
    await run('strict', '--read-only', '--tmpfs', '/run');
    const volumes = [
      ...system.map((folder) => `${folder}:${folder}:ro`),
      '/var/run/docker.sock:/var/run/docker.sock:ro',
    ];
    const panel = {
      image: 'busybox',
      command: 'sleep 1000000',
      volumes,
      deploy: { placement: { constraints: ['node.hostname==h1'] } },
    };
    const proxy = { ...panel, read_only: true, tmpfs: ['/run'] };
    const input = JSON.stringify({ services: { panel, proxy } });
    await cluster.lab.must('h1', ['swarm', 'stack', 'deploy', '-c', '-', 'panels'], { input });
    const ask = ['curl', '--silent', '--unix-socket', '/var/run/docker.sock', 'http://docker/nodes'];
    const seen = async (name: string): Promise<number> => {
      const { stdout } = await manager.tryDocker(['exec', name, ...ask]);
      return /^\[/.test(stdout) ? (JSON.parse(stdout) as object[]).length : 0;
    };
    const names = ['hand', 'strict', 'panels_panel.1', 'panels_proxy.1'];
    for (const name of names) await until(`${name} finds the swarm`, async () => (await seen(name)) === 2);
    await cluster.lab.kill('h1', 'swarmd');
    await cluster.lab.startSwarmd('h1');
    for (const name of names) await until(`${name} finds the swarm again`, async () => (await seen(name)) === 2);
    await manager.docker('stack', 'rm', 'panels');
    await manager.docker('rm', '-f', 'hand', 'strict');
  });

  await chapter('events show overlays and no bridges, in order', async () => {
    const events = await manager.docker('events', '--since', '0', '--until', '0s', '--format', '{{json .}}');
    const all = events.split('\n').map(
      (line) =>
        JSON.parse(line) as {
          Type: string;
          timeNano: number;
          Actor: { Attributes: { name: string; type?: string } };
        },
    );
    const times = all.map(({ timeNano }) => timeNano);
    assert.deepEqual(
      times,
      times.toSorted((a, b) => a - b),
    );
    assert.equal(new Set(events.split('\n')).size, all.length, 'nothing is told twice');
    const ofTools = all.filter(({ Type, Actor }) => Type === 'network' && Actor.Attributes.name === 'tools');
    assert.ok(ofTools.length > 2);
    assertEvery(ofTools, ({ Actor }) => Actor.Attributes.type !== 'bridge');
  });

  await chapter('clients of every age find the version that they speak', async () => {
    const { ApiVersion: newest } = await manager.get<{ ApiVersion: string }>('/version');
    for (const version of ['1.24', '1.30', '1.41', newest, '1.57']) {
      const names = await manager.get<{ Names: string[] }[]>(`/v${version}/containers/json`, { name: ['near'] });
      assert.deepEqual(
        names.map(({ Names }) => Names),
        [['/near']],
        version,
      );
      assert.equal((await manager.get<object[]>(`/v${version}/services`)).length, 1, version);
    }
  });

  await chapter('Traefik, Portainer, Swarmpit and Dozzle find what they need', async () => {
    const shell = `printf x | docker secret create key - >/dev/null; printf y | docker config create file - >/dev/null`;
    await manager.shell(shell);
    const [service] = await manager.get<{ ID: string }[]>('/services');
    const [task] = cluster.running('web');
    const endpoint = cluster.node('h1').id === task?.node_id ? manager : worker;
    const about = {
      service: must(service, 'the service').ID,
      node: cluster.node('h1').id,
      container: await manager.docker('inspect', '-f', '{{.Id}}', 'near'),
      network: must(
        (await manager.get<Shown[]>('/networks')).find(({ Name }) => Name === 'tools'),
        'the network',
      ).Id,
    };
    for (const [client, questions] of Object.entries(SEQUENCES)) await replay(manager, client, questions(about));
    const [ofTask] = await endpoint.get<{ HostConfig: { NetworkMode: string } }[]>('/containers/json', {
      label: ['kind=page'],
    });
    assert.equal(ofTask?.HostConfig.NetworkMode, 'default');
  });

  await chapter('a worker that may read shows the same as a manager, and changes nothing', async () => {
    const isRefused = async (...args: string[]): Promise<boolean> =>
      /This node is not a swarm manager/.test((await worker.tryDocker(args)).stderr);
    assert.ok(await isRefused('service', 'ls'));
    await manager.docker('network', 'create', '-d', 'overlay', 'elsewhere');
    const onManager = ['--constraint', 'node.role==manager', '--network', 'elsewhere'];
    await manager.docker('service', 'create', '-q', '--name', 'talk', ...onManager, 'busybox', 'sh', '-c', TALK);
    await manager.docker('node', 'update', '--label-add', 'swarm-ts.api=read', 'h2');
    await until('the worker reads', async () => !(await isRefused('service', 'ls')));
    for (const read of READS)
      await until(
        `both show the same: ${read}`,
        async () => (await worker.shell(read)) === (await manager.shell(read)),
      );
    assert.equal(await worker.docker('service', 'logs', '--raw', 'talk'), 'hello');
    assert.equal(await worker.docker('run', '--rm', '--network', 'tools', 'busybox', 'echo', 'attached'), 'attached');
    for (const change of ['service rm talk', 'service scale talk=2', 'network rm elsewhere', 'swarm join-token worker'])
      assert.ok(await isRefused(...change.split(' ')), change);
    await manager.docker('node', 'update', '--label-rm', 'swarm-ts.api', 'h2');
    assert.ok(await isRefused('service', 'ls'));
    await manager.shell('docker service rm talk; until docker network rm elsewhere; do sleep 0.2; done');
  });

  await chapter('the buttons of a panel work, whose server hands on what the browser sends', async () => {
    await useButtons(manager);
  });

  await chapter('a stack can be removed and deployed again at once', async () => {
    assert.equal(await manager.shell(STACK_AGAIN), '1');
  });

  await chapter('prune takes networks that nobody uses, and none of the others', async () => {
    await manager.docker('network', 'create', '-d', 'overlay', 'idle');
    await manager.docker('network', 'create', '-d', 'overlay', '--label', 'keep', 'spared');
    await manager.docker('network', 'prune', '-f', '--filter', 'label!=keep');
    const left = (await manager.get<Shown[]>('/networks')).map(({ Name }) => Name).sort();
    assert.deepEqual(left, ['bridge', 'host', 'ingress', 'none', 'spared', 'tools']);
  });
});
