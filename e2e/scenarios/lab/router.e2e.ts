// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { Lab } from '../../lab/lab.js';
import { dropUdp, limitMtu, slowDown } from '../../lab/links.js';
import { Nat } from '../../lab/nat.js';
import { until } from '../../lab/run.js';

/** Answers UDP with the sender's address, and HTTP with a megabyte. */
const SERVER = `const udp = dgram.createSocket('udp4').bind(7000);
  udp.on('message', (_, from) => udp.send(from.address, from.port, from.address));
  http.createServer((_, response) => response.end('x'.repeat(1e6))).listen(7000);`;
const CLIENT = `const udp = dgram.createSocket('udp4');
  udp.on('message', (answer) => process.stdout.write(answer, () => process.exit()));
  let left = 20;
  const send = () => udp.send(Buffer.alloc(process.argv[2] - 28), 7000, process.argv[1]);
  setInterval(() => (left-- ? send() : process.exit()), 100);`;

test('lab: routers and bad links act on real packets', async (t) => {
  const lab = await Lab.up({ name: `router-${process.pid}`, hosts: 3, owned: true });
  t.after(() => lab.down());
  /** Returns the address of `from` as the server sees it, or nothing without an answer. */
  const seenAs = (from: string, to: string, bytes = 100): Promise<string> =>
    lab.must(from, [process.execPath, '-e', CLIENT, to, String(bytes)]);
  for (const { name, address } of lab.hosts) {
    await lab.startProgram(name, 'server', [process.execPath, '-e', SERVER]);
    await until(`${name} answers`, async () => (await seenAs(name, address)) !== '');
  }
  const h1 = lab.address('h1');
  const download = async (host: string): Promise<number> => (await lab.fetch(host, `http://${h1}:7000`)).length;

  await t.test('UDP is dropped between one pair', async () => {
    const undo = await dropUdp(lab, 'h1', 'h2', [7000]);
    assert.equal(await seenAs('h2', h1), '');
    assert.equal(await seenAs('h3', h1), lab.address('h3'));
    assert.equal(await download('h2'), 1e6);
    await undo();
    assert.equal(await seenAs('h2', h1), lab.address('h2'));
  });

  await t.test('packets above the MTU vanish', async () => {
    const undo = await limitMtu(lab, 'h2', 1280);
    assert.equal(await seenAs('h2', h1, 1280), lab.address('h2'));
    assert.equal(await seenAs('h2', h1, 1281), '');
    await assert.rejects(download('h2'));
    await lab.must('h2', ['ip', 'link', 'set', 'eth0', 'mtu', '1280']);
    assert.equal(await download('h2'), 1e6);
    await undo();
  });

  await t.test('hosts behind a NAT share its address, and are reached only by a forwarded port', async () => {
    const nat = await Nat.before(lab, ['h2', 'h3']);
    assert.deepEqual([await seenAs('h2', h1), await seenAs('h3', h1)], ['10.77.0.201', '10.77.0.201']);
    assert.equal(await seenAs('h2', lab.address('h3')), '192.168.1.2');
    assert.equal(await seenAs('h1', lab.address('h2')), '');
    assert.equal(await seenAs('h1', nat.outerAddress), '');
    await nat.changeAddress();
    assert.equal(await seenAs('h2', h1), '10.77.0.202');
    await nat.forward('udp', 7000, 'h2');
    const second = await Nat.before(lab, ['h3']);
    assert.equal(await seenAs('h3', nat.outerAddress), second.outerAddress);
  });

  await t.test('a slow link delays and loses packets, also after a cut', async () => {
    await slowDown(lab, 'h3', { roundTripMs: 80, lossPercent: 10 });
    await lab.cut('h3');
    await lab.heal('h3');
    await until('h3 is connected', async () => (await seenAs('h3', h1)) !== '');
    const report = await lab.must('h3', ['busybox', 'ping', '-q', '-c', '100', '-i', '0.02', h1]);
    assert.ok(Number(/= ([\d.]+)\//.exec(report)?.[1]) >= 78, report);
    assert.match(report, / [1-9]\d?% packet loss/);
  });
});
