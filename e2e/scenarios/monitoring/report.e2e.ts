// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { Lab } from '../../lab/lab.js';
import { until } from '../../lab/run.js';
import { LabSsh } from '../../lab/ssh.js';
import { Laptop } from '../laptop.js';

/** Every secret that the test chooses has this word, and no form that gives it away. */
const MARK = 'marzipan';
const LOG = '/var/lib/swarm/swarmd.log';
/** Takes the test message of a channel, and refuses all later ones with a secret of its own. */
const RECEIVER = `let seen = 0;
require('http').createServer((_, answer) => answer.writeHead(seen++ ? 403 : 200).end('${MARK}-answer')).listen(8099, '127.0.0.1')`;

const CREATE = 'swarm service create --no-resolve-image --constraint node.hostname==h1 --restart-delay 2s';
/** Of an exec, the daemon's log has only the program. So the keys in the script's arguments are run as programs. */
const PLANT = `swarm alert add http://ana:${MARK}-password@127.0.0.1:8099/${MARK}-topic
swarm update --alert-delay 1s
swarm alert silence h3 --for 1h --comment ${MARK}-comment
echo ${MARK}-secret | swarm secret create word -
${CREATE} --name calm --init busybox sleep 1d
swarm exec calm echo postgres://ana:${MARK}-url@db
for program in ${MARK}-exec "$@"; do swarm exec calm "$program" || true; done
${CREATE} -d --name talks --init --secret word --env WORD=${MARK}-env --health-interval 1s --health-retries 1 \\
  --health-cmd 'echo $WORD $(cat /run/secrets/word); false' busybox sh -c 'echo ${MARK}-printed; exec sleep 1d'
${CREATE} -d --name typo busybox ${MARK}-command
${CREATE} -d --name mounts \\
  --mount src=share,dst=/bin,volume-opt=type=tmpfs,volume-opt=device=tmpfs,volume-opt=o=pw=${MARK}-mount busybox true`;

test('report: has no planted secret, on a manager, a worker, by ssh, without a quorum and without a daemon', async (t) => {
  const lab = await Lab.up({ name: `e2e-${process.pid}`, hosts: 4, owned: true });
  t.after(() => lab.down());
  // These commands start the daemons of h1 and h3, which so have their logs where users have them.
  await lab.swarm('h1', ['init', '--autolock', '--advertise-addr', lab.address('h1')]);
  const ask = async (...words: string[]): Promise<string> => (await lab.swarm('h1', words)).trim();
  const tokens = { h2: await ask('join-token', '-q', 'manager'), h3: await ask('join-token', '-q', 'worker') };
  const keys = [...Object.values(tokens), await ask('unlock-key', '-q')];
  await lab.startSwarmd('h2');
  for (const [host, token] of Object.entries(tokens))
    await lab.swarm(host, ['join', '--token', token, `${lab.address('h1')}:2377`]);
  await until('h2 has a vote', async () => (await ask('info')).includes('Managers: 2'));
  for (const host of ['h1', 'h2']) {
    await lab.startProgram(host, 'receiver', [process.execPath, '-e', RECEIVER]);
    await until('the receiver listens', async () => (await lab.must(host, ['ss', '-Hltn', 'sport = :8099'])) !== '');
  }
  const ssh = await LabSsh.of(lab);
  await ssh.serve('h1');
  const laptop = new Laptop(lab, 'h4', { ...(await ssh.client('h4')), SWARM_HOST: 'ssh://root@h1' });

  await lab.must('h1', ['sh', '-ec', PLANT, 'sh', ...keys]);
  const planted = ['exec', 'env', 'secret', 'command', 'mount', 'comment'].map((kind) => `${MARK}-${kind}`);
  for (const text of [...keys, ...planted, 'alerts do not reach channel'])
    await until(`the status or the log has ${text}`, async () =>
      (await lab.must('h1', ['sh', '-c', `swarm status; cat ${LOG}`])).includes(text),
    );
  assert.ok(!(await lab.must('h1', ['cat', LOG])).includes(`${MARK}-url`));

  const judge = (report: string, expected: RegExp): void => {
    t.diagnostic(report);
    const secrets = [MARK, ':8099', ...keys.map((key) => key.slice(-20))];
    assert.deepEqual(
      secrets.filter((secret) => report.includes(secret)),
      [],
    );
    assert.match(report, /Node\.js \d+.*\nengine +ok.*info swarmd serves.*contains host names/s);
    assert.match(report, expected);
  };
  const REPORT = 'swarm report --tail 1000 2>&1';
  const on = (host: string): Promise<string> => lab.must(host, ['sh', '-c', REPORT]);

  judge(await on('h1'), /Quorum: yes.*talks runs 0.*\n2 +manager +ready +\d.*to h3.*somebody works in a container/s);
  judge(await on('h3'), /Is Manager: false.*This node is well/s);
  judge(await laptop.run(`SWARM_HOST=ssh://root@h3,ssh://root@h1 ${REPORT}`), /On h4.*On h1.*Quorum: yes/s);

  await lab.kill('h2', 'swarmd');
  await until('h1 has no quorum', async () => (await ask('info')).includes('Quorum: no'));
  judge(await on('h1'), /own copy.*this manager has no majority.*2377\/tcp fails/s);

  await lab.must('h1', ['sh', '-ec', `kill -KILL $(sed -n 's/.*"pid":\\([0-9]*\\).*swarmd serves.*/\\1/p' ${LOG})`]);
  judge(await laptop.run(REPORT), /On h4.*On h1.*== Daemon ==\nNot available/s);
});
