import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import { must } from '../../../lib/assert.js';
import { SimClock } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { App, type Io } from '../../app.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';
import { noTerminal } from '../../testing/no-terminal.js';
import { offerLocalProxyPorts } from './proxy-ports.js';

const fake = await FakeSwarm.start();
after(() => fake.stop());

const UFW = '== iptables\n-P INPUT DROP\n-N ufw-user-input\n-A INPUT -j ufw-user-input\n';
const WARNING = /Warning: ufw blocks TCP 80 and 443.* ufw allow 80,443\/tcp\n$/;

/** Without `readLine`, there is no terminal. `more`: further lines of the survey. `code`: that of ufw. */
async function offer({ yes = false, more = '', code = 0 }, given: Partial<Io> = {}) {
  const ran: string[] = [];
  let said = '';
  const io = fake.io({
    err: (text) => void (said += text.toString()),
    isOnTerminal: true,
    terminal: async () => ({ ...(await noTerminal()), isInputTty: given.readLine !== undefined }),
    clock: new SimClock(),
    readLine: () => assert.fail('it asks'),
    runHelper: (_, [, script = '']) => {
      const [command] = /ufw allow.*/.exec(script) ?? [];
      if (command === undefined) return Promise.resolve({ code: 0, output: UFW + more });
      ran.push(command);
      return Promise.resolve({ code, output: 'its words' });
    },
    ...given,
  });
  await offerLocalProxyPorts(Object.assign(new App(io), { assumesYes: yes }));
  return { ran, said };
}

test('the ports of routes are opened after a yes, and the command says so', async () => {
  const typed = await offer({}, { readLine: () => Promise.resolve('y') });
  for (const { ran, said } of [typed, await offer({ yes: true })]) {
    assert.deepEqual(ran, ['ufw allow 80,443/tcp']);
    assert.match(said, /opened TCP 80 and 443 to everybody: ufw allow 80,443\/tcp\n$/);
  }
});

test('a script only gets a warning, also if it has a terminal at which nobody answers', async () => {
  const clock = new SimClock();
  const readLine: Io['readLine'] = (_, giveUp) =>
    new Promise((resolve) => {
      must(giveUp, 'a signal').addEventListener('abort', () => resolve(''));
      void clock.advance(limits.optional_question_ms);
    });
  const declined = await offer({}, { readLine: () => Promise.resolve('n') });
  for (const { ran, said } of [declined, await offer({}), await offer({}, { clock, readLine })]) {
    assert.deepEqual(ran, []);
    assert.match(said, WARNING);
  }
});

test('a firewall that refuses the command does not fail the join', async () => {
  const { said } = await offer({ yes: true, code: 1 });
  assert.match(said, /has failed: its words\n/);
  assert.match(said, WARNING);
});

test("--yes opens no port that a rule denies, and does not expose another program's", async () => {
  for (const more of ['-A ufw-user-input -p tcp --dport 80 -j DROP\n', '== listeners\nLISTEN 0 511 *:80 *:*\n'])
    assert.deepEqual((await offer({ yes: true, more })).ran, ['ufw allow 443/tcp']);
});

test('--yes does not widen what an administrator has opened in part, but an answer does', async () => {
  for (const rule of ['-i tailscale0', '-i eth1 -p tcp --dport 80', '-s 10.0.0.0/16', '-p tcp --dport 80']) {
    const more = `-A ufw-user-input ${rule} -j ACCEPT\n== routes\ndefault dev eth0\n`;
    const { ran, said } = await offer({ yes: true, more });
    assert.deepEqual(ran, [], rule);
    assert.match(said, /^Warning: ufw blocks TCP .* ufw allow /);
  }
  const more = '-A ufw-user-input -i tailscale0 -j ACCEPT\n';
  const { ran, said } = await offer({ more }, { readLine: () => Promise.resolve('y') });
  assert.deepEqual(ran, ['ufw allow 80,443/tcp']);
  assert.match(said, /ufw blocks TCP 80 and 443, except at tailscale0/);
});

test('plain iptables rules are reported, and never changed', async () => {
  const scripts: string[] = [];
  const runHelper: Io['runHelper'] = (_, [, script = '']) => {
    scripts.push(script);
    return Promise.resolve({ code: 0, output: '== iptables\n-P INPUT DROP\n' });
  };
  for (const yes of [true, false]) {
    const { said } = await offer({ yes }, { runHelper, readLine: () => assert.fail('it asks') });
    assert.match(
      said,
      /^Warning: iptables blocks TCP 80 and 443, .* at boot: iptables -I INPUT .* 80,443 -j ACCEPT\n$/,
    );
  }
  assert.doesNotMatch(scripts.join(), /iptables -I/);
});
