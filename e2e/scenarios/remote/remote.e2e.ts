// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { Lab } from '../../lab/lab.js';
import { patiently } from '../../lab/patience.js';
import { until } from '../../lab/run.js';
import { GUEST, LabSsh, SSH_HOME } from '../../lab/ssh.js';
import { chapters } from '../chapters.js';
import { Laptop } from '../laptop.js';

const MANAGERS = ['h1', 'h2', 'h3'];
const LAPTOP = 'h4';
const AS_MACOS = `--import ${import.meta.resolve('../../../cli/testing/as-macos.js')}`;
const API = '--api 0.0.0.0:2376';
/** Text on both outputs, the last without a line break. */
const NOISE = 'echo "Welcome"; echo "You have mail" >&2; printf "no line break"';

const FILES = `mkdir -p shop; cd shop
echo GREETING=hello >.env
echo 'from the laptop' >motd
cat >compose.yml <<'END'
services:
  web:
    image: busybox
    command: [sh, -c, 'mkdir -p /www; cp /motd /www/index.html; httpd -p 80 -h /www; i=0; while :; do echo $$((i+=1)); sleep 0.2; done']
    environment: ['GREETING=\${GREETING}']
    configs: [motd]
    volumes: ['data:/data']
    stop_signal: SIGKILL
    deploy: {placement: {constraints: [node.hostname==h3]}}
configs: {motd: {file: ./motd}}
volumes: {data: {}}
END`;
const FROM_FILES = '--resolve-image never -c shop/compose.yml shop';

/** What a user does on a manager, whichever way the laptop reaches it. */
async function work(laptop: Laptop, word: string): Promise<void> {
  await laptop.run(`echo GREETING=${word} >shop/.env`);
  assert.match(await laptop.run(`swarm stack plan ${FROM_FILES}`), /shop_web/);
  await laptop.run(`swarm stack deploy ${FROM_FILES}`);
  assert.equal(await laptop.run(`swarm exec shop_web sh -c 'echo $GREETING; cat /motd'`), `${word}\nfrom the laptop`);
  assert.match(await laptop.run('swarm logs --raw --tail 1 shop_web'), /^\d+/);
  // Completion gives up after two seconds, so that a shell never hangs. A user presses the key again.
  await until(
    'a name is completed',
    async () => (await laptop.run('swarm completion bash -- service ps sh')) === 'shop_web',
  );

  const { code, stdout, stderr } = await laptop.try(`swarm exec shop_web sh -c 'echo out; echo err >&2; exit 7'`);
  assert.deepEqual({ code, stdout, stderr }, { code: 7, stdout: 'out\n', stderr: 'err\n' });
  const typed = `stty rows 33 cols 99; swarm exec -it shop_web sh -c "until stty size | grep 99; do :; done; exit 5"`;
  assert.match(await laptop.run(`script -qec '${typed}' /dev/null || echo "ended with $?"`), /33 99[^]*ended with 5/);
  await laptop.run(`head -c 5000000 /dev/urandom >bytes; rm -rf back data.tar
    swarm exec -i shop_web cat <bytes | cmp - bytes
    swarm cp -q bytes shop_web:/data/bytes; swarm cp -q shop_web:/data/bytes back; cmp bytes back
    swarm volume cp --live h3:shop_data data.tar; tar xOf data.tar --wildcards '*bytes' | cmp - bytes
    swarm volume cp data.tar h2:copy_${word}
    swarm manager backup saved; swarm manager restore --verify saved`);

  const forward = laptop.start('swarm port-forward shop_web :80');
  const [address] = await forward.line(/127\.0\.0\.1:\d+/);
  // More connections than sshd allows sessions for one login.
  const pages = await laptop.run(`for i in $(seq 12); do curl -sS http://${address} & done; wait`);
  assert.deepEqual(pages.split('\n'), Array<string>(12).fill('from the laptop'), forward.errors);
  assert.equal(await forward.interrupt(), 130);

  const ui = laptop.start('swarm ui --port 0');
  const [origin] = await ui.line(/http:\/\/127\.0\.0\.1:\d+/);
  assert.match(await laptop.run(`curl -sS ${origin}`), /<html/);
  assert.equal(await ui.interrupt(), 0, ui.errors);
}

test('remote: a host that is no member creates a swarm and works with it, by SSH and by TLS', async (t) => {
  const lab = await Lab.up({ name: `e2e-${process.pid}-remote`, hosts: 4, owned: true });
  t.after(() => lab.down());
  const ssh = await LabSsh.of(lab);
  await Promise.all(MANAGERS.map((host) => ssh.serve(host, { profile: NOISE })));
  await ssh.serve(LAPTOP); // under an address whose host key is not known
  const laptop = new Laptop(lab, LAPTOP, await ssh.client(LAPTOP)).with({ NODE_OPTIONS: AS_MACOS });
  const chapter = chapters(t);
  const untilWhole = (): Promise<void> =>
    until('all managers answer', async () => {
      const { stdout } = await lab.exec('h3', ['swarm', 'node', 'ls']);
      return stdout.match(/Ready +Active +(Leader|Reachable)/g)?.length === MANAGERS.length;
    });
  let byTls = laptop;

  await chapter('each cause of a failure is named', async () => {
    const at = (host: string): Promise<string> => laptop.refusal(`swarm -H ssh://${host} node ls`);
    assert.match(await at('h1'), /^Error: No swarmd runs at ssh:\/\/h1\. "swarm -H ssh:\/\/h1 init"/);
    assert.match(await at('stranger@h1'), /Permission denied \(publickey\)/);
    assert.match(await at('h1:2222'), /Connection refused\nMake sure that "ssh -p 2222 h1" works/);
    assert.match(await at('nobody@h1'), /accepts the login, but runs no command/);
    assert.match(await at('127.0.0.1'), /Host key verification failed/);
    assert.doesNotMatch(await laptop.run('cat .ssh/known_hosts'), /127\.0\.0\.1/);
    const answer = `{ until grep -qs 'continue connecting' screen; do sleep 0.05; done; echo yes; }`;
    const asked = await laptop.try(`${answer} | script -qfec 'swarm -H ssh://127.0.0.1 node ls' screen`);
    assert.match(asked.stdout, /authenticity of host[^]*No swarmd runs at/, 'at a terminal, ssh asks');
  });

  await chapter('init and join act on the hosts that they name', async () => {
    const settings = `--advertise-addr ${lab.address('h1')} --dispatcher-heartbeat 30s`;
    assert.match(await laptop.run(`swarm -H ssh://root@h1 init ${settings} ${API}`), /^Swarm initialized/);
    for (const host of ['h2', 'h3']) {
      const join = `swarm -H ssh://${host} join --token - ${API} ${lab.address('h1')}:2377`;
      assert.match(await laptop.run(`swarm -H ssh://h1 join-token -q manager | ${join}`), /as a manager/);
    }
    await untilWhole();
    assert.equal(lab.isRunning(LAPTOP, 'swarmd'), false);
    assert.match(await laptop.refusal(`swarm -H ssh://${GUEST}@h1 node ls`), /may not use the socket/);
    assert.match((await laptop.try('swarm -H ssh://h2 check')).stdout, /h3/);
    assert.match(await laptop.run('swarm -H ssh://h2 restart-daemon'), /^swarmd .* runs\.$/);
    await untilWhole();
  });

  await chapter('by SSH, with a context, everything works as on a manager', async () => {
    await laptop.run(`swarm context create prod ssh://h1 ssh://h2 ssh://h3; swarm context use prod; ${FILES}`);
    await work(laptop, 'ssh');
    assert.match(await laptop.refusal('swarm leave --force'), /acts on one host, but the context prod names several/);
  });

  await chapter('by TLS, with one variable, everything works as on a manager', async () => {
    byTls = laptop.with({ SWARM_CREDENTIALS: await laptop.run('swarm access add ana --role admin') });
    await work(byTls, 'tls');
    assert.match(await byTls.run('swarm stack history shop'), /\bana\b/);
    const one = byTls.with({ SWARM_HOST: 'tcp://h2' });
    assert.match(await one.refusal('swarm leave --force'), /names only the API at tcp:\/\/h2/);
    assert.match(await byTls.refusal('swarm -H tcp://h2:2375 node ls'), /nothing listens at that port/);
    await laptop.run('swarm access add ben --role view --out ben; swarm context create ben tcp://h1 --credentials ben');
    await laptop.run(
      `echo '${lab.address('h2')} alias' >>/run/lab/hosts; cp -r ben foreign; cp ben/cert.pem foreign/ca.pem`,
    );
    assert.match(await byTls.refusal('swarm -H tcp://alias node ls'), /its certificate is for other names/);
    assert.match(await laptop.refusal('SWARM_CREDENTIALS=foreign swarm -H tcp://h2 node ls'), /are for another swarm/);
    assert.equal(await laptop.run('swarm --context ben service ls -q | wc -l; swarm access revoke ben >&2'), '1');
    assert.match(await laptop.refusal('swarm --context ben service ls'), /revoked/);
  });

  await chapter('a manager loses its power: logs continue without a gap, and the next command works', async () => {
    const laptops = [laptop, byTls.with({ SWARM_HOST: 'tcp://h1,tcp://h2,tcp://h3' })];
    const task = await laptop.run('swarm service ps -q -f desired-state=running shop_web');
    const tailers = laptops.map((each) => each.start(`swarm logs -f --raw --tail 1 ${task}`));
    await Promise.all(tailers.map((logs) => logs.line(/\d/)));
    const execs = laptops.map((each) => each.start(`swarm exec shop_web sh -c 'echo begun; sleep 1d'`));
    await Promise.all(execs.map((exec) => exec.line(/begun/)));
    await lab.powerOff('h1');
    for (const [i, each] of laptops.entries()) {
      const { code, stderr } = await each.try(`swarm service update --label-add after=${i} shop_web`);
      assert.equal(code, 0, stderr);
      assert.match(stderr, /^Warning: .*h1[^]*Continuing at/);
    }
    for (const exec of execs) assert.equal(await patiently('exec notices the loss', exec.ended), 125, exec.errors);
    // From the engine, since the agent of h3 may still be looking for another manager.
    const container = `$(docker ps -q --filter label=com.docker.swarm.task.id=${task})`;
    const last = Number(await lab.must('h3', ['sh', '-c', `docker logs --tail 1 ${container}`]));
    for (const logs of tailers) {
      await logs.line(new RegExp(`^${last + 5}$`));
      const numbers = logs.lines.map(Number);
      assert.deepEqual(
        numbers,
        numbers.map((_, at) => (numbers[0] ?? 0) + at),
      );
      assert.equal(await logs.interrupt(), 130);
    }
  });

  await chapter('a backup from the laptop is restored on a host, and no ssh is left behind', async () => {
    for (const host of ['h2', 'h3']) await laptop.run(`swarm -H ssh://${host} leave --force`);
    await laptop.run(`swarm -H ssh://h2 restore --advertise-addr ${lab.address('h2')} ${SSH_HOME}/saved`);
    assert.equal(await laptop.run(`swarm service ls --format '{{.Name}}'`), 'shop_web');
    assert.equal(lab.isRunning(LAPTOP, 'swarmd'), false);
    await until('every ssh has ended', async () => (await laptop.try('pgrep -x ssh')).code === 1);
  });
});
