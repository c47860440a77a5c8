// Tier: rest
import assert from 'node:assert/strict';
import { once } from 'node:events';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

const HOSTS = ['h1', 'h2', 'h3', 'h4'];
const SITE = 'mkdir -p /www; hostname >/www/index.html; exec httpd -f -p 80 -h /www';

/** Prints each wrong result. $ID is a container on this host whose service has the label swarm.exec=off. */
const GUARDS = `
says() { said=$("\${@:2}" 2>&1) || true; [[ $said == *"$1"* ]] || echo "\${*:2}: $said"; }
export DOCKER_HOST=unix:///run/swarm/read-only/docker.sock
says 'sleep 1d' docker top $ID aux
says 'read-only' docker top $ID eww
printf 'POST /volumes/create HTTP/1.1\\r\\nHost: x\\r\\nContent-Type: application/json\\r\\nContent-Length: 17\\r\\n\\r\\n{"Name":"hidden"}' >request
get() { curl -s --unix-socket "$1" -X GET -H 'Transfer-Encoding: chunked' --data-binary @request "http://x$2"; }
says 'with a body is refused' get /run/swarm/read-only/docker.sock /images/json
says 'Volumes' get /run/swarm/docker.sock /node/h1/volumes
export DOCKER_HOST=unix:///run/swarm/docker.sock
says 'is not allowed' docker exec \${ID:0:8} true
says 'is not allowed' docker export \${ID:0:8} -o files
says 'is not allowed' docker commit \${ID:0:8}
says 'is not allowed' docker top \${ID:0:8} eww
says 'is not allowed' swarm volume cp "h1:$(docker inspect -f '{{(index .Mounts 0).Name}}' $ID)" data.tar
docker volume ls -q -f name=hidden`;

test('containers: each manager gives access to the containers of every node', async (t) => {
  const cluster = await Cluster.up(t, 4, 4, 3);
  const { lab } = cluster;
  const chapter = chapters(t);
  await cluster.waitLongForNodes();
  const quick = ['--mode', 'global', '--stop-signal', 'KILL', '--update-parallelism', '0'];
  await cluster.on('h1', 'service', 'create', '--name', 'web', ...quick, 'busybox', 'sh', '-c', SITE);
  /** Runs a script in its own folder, because the hosts share the folders of this machine. */
  const shell = (host: string, script: string): Promise<string> =>
    lab.must(host, ['bash', '-ec', `folder=$(mktemp -d); trap 'rm -r "$folder"' EXIT; cd "$folder"\n${script}`]);
  const hostnameOf = async (host: string): Promise<string> => {
    const found = await cluster.containers(host, 'web');
    const running = found.find((container) => container.running);
    return must(running, `the task on ${host}`).id.slice(0, 12);
  };

  await chapter('exec gives what a program says, takes what it reads, and ends as it does', async () => {
    for (const host of HOSTS)
      assert.equal((await cluster.on('h2', 'exec', `web.${host}`, 'hostname')).trim(), await hostnameOf(host));
    const failing = await cluster.tryOn('h1', 'exec', 'web.h4', 'sh', '-c', 'echo out; echo err >&2; exit 7');
    assert.deepEqual(failing, { code: 7, stdout: 'out\n', stderr: 'err\n' });
    const sum = `head -c 20000000 /dev/urandom >bytes; md5sum <bytes; swarm exec -i web.h4 md5sum <bytes; swarm exec -i web.h4 cat <bytes | md5sum`;
    assert.equal(new Set((await shell('h3', sum)).trim().split('\n')).size, 1, 'no byte is lost');
  });

  await chapter('a program with a terminal has that of whoever called it', async () => {
    const typed = `stty rows 33 cols 99; swarm exec -it web.h4 sh -c "tty; until stty size | grep 99; do :; done; read word; echo said \\$word; exit 5"`;
    const script = `(echo hello; sleep 1) | script -qec '${typed}' /dev/null || echo "ended with $?"`;
    const said = await shell('h1', script);
    for (const part of [/\/dev\/(pts|console)/, /33 99/, /said hello/, /ended with 5/]) assert.match(said, part);
  });

  await chapter('the docker command reaches them too', async () => {
    const docker = (command: string): Promise<string> =>
      shell('h1', `DOCKER_HOST=unix:///run/swarm/docker.sock docker ${command}`);
    assert.equal((await docker('exec web.h4 hostname')).trim(), await hostnameOf('h4'));
    assert.match(await docker('top web.h4'), /httpd -f -p 80/);
    assert.match(await docker(`stats --no-stream --format '{{.Name}}' ${await hostnameOf('h4')}`), /^web\./);
    const whole = await shell(
      'h1',
      'curl -s --unix-socket /run/swarm/docker.sock http://x/node/h4/v1.41/containers/json',
    );
    assert.equal((JSON.parse(whole) as unknown[]).length, 1, 'the containers of a whole node');
  });

  await chapter('files and folders are copied both ways, as docker cp does', async () => {
    const script = `
      mkdir -p in/deep; echo one >in/deep/file; ln -s file in/deep/link
      swarm cp -q in web.h4:/tmp/new; swarm cp -q in web.h4:/tmp; swarm cp -q in/. web.h4:/tmp/new/deep
      swarm cp -q in/deep/file web.h4:/tmp/other; swarm exec web.h4 sh -c 'cd /tmp; find . | sort; cat other'
      mkdir out; cd out; swarm cp -q web.h4:/tmp/in . ; swarm cp -q web.h4:/tmp/in renamed; swarm cp -q web.h4:/tmp/other file
      mkdir into; swarm cp -q web.h4:/tmp/in/. into; find . | sort; cat in/deep/link renamed/deep/file into/deep/file file
      swarm cp web.h4:/tmp/in - | tar t | sort | head -1`;
    const tree = (at: string): string[] => [at, `${at}/deep`, `${at}/deep/file`, `${at}/deep/link`];
    assert.deepEqual((await shell('h2', script)).trim().split('\n'), [
      ...[
        '.',
        ...tree('./in'),
        './new',
        './new/deep',
        './new/deep/deep',
        './new/deep/deep/file',
        './new/deep/deep/link',
      ],
      ...['./new/deep/file', './new/deep/link', './other', 'one'],
      ...['.', './file', ...tree('./in'), ...tree('./into'), ...tree('./renamed'), 'one', 'one', 'one', 'one', 'in/'],
    ]);
  });

  await chapter('a port leads to the task, and to the next one when it is replaced', async () => {
    const forward = lab.start('h1', ['swarm', 'port-forward', 'web.h4', '18080:80']);
    let said = '';
    for (const stream of [forward.stdout, forward.stderr])
      stream?.on('data', (text: Buffer) => (said += text.toString()));
    await until('it listens', () => said.includes('Forwarding'));
    const before = await hostnameOf('h4');
    assert.equal((await lab.fetch('h1', 'http://127.0.0.1:18080/')).trim(), before);
    await cluster.on('h1', 'service', 'update', '--force', 'web');
    const after = (await lab.fetch('h1', 'http://127.0.0.1:18080/')).trim();
    assert.equal(after, await hostnameOf('h4'));
    assert.notEqual(after, before);
    assert.match(said, /web\.h4 was replaced: connections go to web\.h4 on h4 now/);
    const ended = once(forward, 'close');
    await shell('h1', 'pkill -INT -f "node.*port-forward"');
    assert.deepEqual(await ended, [130, null]);
  });

  await chapter('fifty sessions at once, each with its own bytes', async () => {
    const script = `export DOCKER_HOST=unix:///run/swarm/docker.sock
      for i in $(seq 50); do (echo "line $i" | docker exec -i web.h4 sh -c 'read line; sleep 1; echo "$line"') & done; wait`;
    const lines = (await shell('h1', script)).trim().split('\n').sort();
    assert.deepEqual(lines, Array.from({ length: 50 }, (_, i) => `line ${i + 1}`).sort());
  });

  await chapter('who did what is in the events and the log, and it can be turned off', async () => {
    const events = await cluster.on('h3', 'events', '--filter', 'type=task', '--since', '1h', '--until', '0s');
    assert.match(events, /task exec \w+ \(command=hostname, name=web\.h4, node=h4, task=web\.h4, user=root\)/);
    await cluster.on('h2', 'update', '--exec=off');
    assert.match(
      (await cluster.tryOn('h1', 'exec', 'web.h4', 'true')).stderr,
      /access to the container of web\.h4 is not allowed/,
    );
    await cluster.on('h2', 'update', '--exec=on');
  });

  await chapter('the read-only socket and the label swarm.exec=off keep a secret, and change nothing', async () => {
    const closed = ['--label', 'swarm.exec=off', '--mount', 'target=/data', '--constraint', 'node.hostname==h1'];
    const program = ['busybox', 'sh', '-c', 'export KEY=hidden; exec sleep 1d'];
    await cluster.on('h1', 'service', 'create', '--name', 'vault', '--stop-signal', 'KILL', ...closed, ...program);
    const { id } = must((await cluster.containers('h1', 'vault'))[0], 'the task of vault');
    assert.equal(await shell('h1', `ID=${id}\n${GUARDS}`), '');
    await cluster.on('h1', 'service', 'rm', 'vault');
  });

  /** Runs a program on h4 that echoes its input. `host` is where the command runs. */
  const echo = (host: string) => {
    const program = lab.start(host, ['swarm', 'exec', '-i', 'web.h4', 'cat']);
    const heard = { text: '', error: '' };
    program.stdout?.on('data', (text: Buffer) => (heard.text += text.toString()));
    program.stderr?.on('data', (text: Buffer) => (heard.error += text.toString()));
    const say = async (word: string): Promise<void> => {
      program.stdin?.write(`${word}\n`);
      await until(`"${word}" comes back`, () => heard.text.includes(word));
    };
    return { program, heard, say, ended: once(program, 'close') };
  };

  await chapter('a session through another manager goes on when the leader is killed', async () => {
    const leader = await cluster.agreed(['h1', 'h2', 'h3']);
    const other = must(
      ['h1', 'h2', 'h3'].find((host) => host !== leader),
      'another manager',
    );
    const { program, say, ended } = echo(other);
    const logs = lab.start(other, ['swarm', 'service', 'logs', '-f', '--raw', 'web']);
    let logged = '';
    logs.stdout?.on('data', (text: Buffer) => (logged += text.toString()));
    const log = async (line: string): Promise<void> => {
      await cluster.on(other, 'exec', 'web.h4', 'sh', '-c', `echo ${line} >/proc/1/fd/1`);
      await until(`"${line}" is in the logs`, () => logged.includes(line));
    };
    await say('before');
    await log('one');
    await lab.kill(leader, 'swarmd');
    await say('after');
    await log('two');
    assert.equal((await cluster.on(other, 'exec', 'web.h4', 'echo', 'new')).trim(), 'new', 'a new one begins as well');
    program.stdin?.end();
    assert.deepEqual(await ended, [0, null]);
    assert.deepEqual([logs.exitCode, logged], [null, 'one\ntwo\n'], 'no line is missing, and none comes twice');
    await lab.startSwarmd(leader);
    await cluster.agreed(['h1', 'h2', 'h3']);
  });

  await chapter('a node that is cut off ends its sessions with a word and a code of their own', async () => {
    const { heard, say, ended } = echo('h1');
    await say('before');
    await lab.cut('h4');
    assert.deepEqual(await ended, [125, null]);
    assert.match(heard.error, /the connection to web\.h4 on h4 broke/);
    await lab.heal('h4');
  });
});

test('images: without a registry, nodes copy them from a host that has them, and can prune them', async (t) => {
  const cluster = await Cluster.up(t, 2);
  const { lab } = cluster;
  const build = 'docker run --name made busybox touch /made && docker commit made shop/web:7 && docker rm made';
  await lab.must('h1', ['sh', '-c', build]);
  assert.equal(
    await cluster.swarm('image', 'push', 'shop/web:7'),
    'h1 has shop/web:7 already\nCopied shop/web:7 to h2\n',
  );
  assert.equal(
    await cluster.swarm('image', 'push', 'shop/web:7'),
    'h1 has shop/web:7 already\nh2 has shop/web:7 already\n',
  );
  const where = ['--no-resolve-image', '--constraint', 'node.hostname==h2'];
  await cluster.swarm('service', 'create', '--name', 'web', ...where, 'shop/web:7', 'sleep', '100000');
  await cluster.swarm('service', 'update', '--image', 'busybox', '--no-resolve-image', 'web');
  await cluster.swarm('service', 'rm', 'web');
  const left = (host: string): Promise<string> => lab.must(host, ['docker', 'images', '-q', 'shop/web']);
  await until('nothing on h2 uses it', async () => {
    await cluster.swarm('image', 'prune', '--all', '--force', '--node', 'h2');
    return (await left('h2')) === '';
  });
  assert.notEqual(await left('h1'), '');
});
