// Tier: rest
/** Counts the bytes of deploys with builds, at the network cards of the laptop and the nodes. */
import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import test from 'node:test';
import { computeContentDigest } from '../../../engine/images/content-digest.js';
import { toContentTag } from '../../../model/image/built.js';
import { containerdOn } from '../../lab/software.js';
import { trafficDuring, type Traffic } from '../../lab/traffic.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { Laptop, SERVICES } from './laptop.js';

const LAPTOP = 'h4';
const DEPLOY = 'swarm stack deploy --build';
/** A layer has 8 MB of text, with 4 MB of chance in it. gzip makes 4.6 MB of that. */
const LAYER = 4e6;
const FILL = `head -c ${LAYER} /dev/urandom | basenc --base16 >data`;
/** All that is not a large layer: ssh, requests, the nodes' sessions, and the layer with the sources. */
const CHATTER = 5e5;

function assertLayers(count: number, bytes: number, what: string, { repeated = 0 } = {}): void {
  const isRight = bytes >= count * LAYER && bytes < (count + repeated) * LAYER * 1.35 + CHATTER;
  assert.ok(isRight, `${what} ${bytes} bytes, which are not ${count} compressed layers`);
}

test('uploads: only layers that are missing travel, compressed and once', async (t) => {
  // With a newer engine, only h2 keeps the classic store.
  const cluster = await Cluster.up(t, 4, 2, 1, containerdOn('h1', 'h3', LAPTOP));
  const { lab } = cluster;
  const chapter = chapters(t);
  const laptop = await Laptop.at(lab, LAPTOP);
  await laptop.makeBase([FILL, FILL]);

  let said = '';
  const type = (script: string): Promise<(host: string) => Traffic> =>
    trafficDuring(lab, async () => {
      said = await laptop.type(`${script} 2>&1`);
      await cluster.caughtUp();
    });
  const tasks = (): string[] => SERVICES.flatMap((key) => cluster.tasks(`shop_${key}`).map(({ id }) => id));
  const files = async (host: string): Promise<string> => {
    const [running] = (await cluster.containers(host, 'shop_web')).filter((one) => one.running);
    return lab.must(host, ['docker', 'exec', running?.id ?? '', 'sh', '-c', 'ls -A /app; cat /app/version']);
  };
  const exportsSince = async (time: number): Promise<number> => {
    const events = `docker events --since ${time / 1000} --until ${Date.now() / 1000} --filter event=save`;
    return (await laptop.type(events)).split('\n').length - 1;
  };

  await chapter('what the managers refuse is not built', async () => {
    const more = `services: {clock: {volumes: ['data:/data']}}\nvolumes: {data: {x-backup: {to: nowhere, schedule: '0 3 * * *', method: stop}}}`;
    await laptop.type('cat >more.yaml', more);
    const { code, stderr } = await laptop.try(`${DEPLOY} -c compose.yaml -c more.yaml`);
    assert.equal(code, 1);
    assert.match(stderr, /^Error: .*target.*nowhere/m);
    assert.doesNotMatch(stderr, /Building/);
  });

  await chapter('the first deploy builds once, and sends each layer once', async () => {
    const traffic = await type(DEPLOY);
    assert.deepEqual(said.match(/^Building .*/gm)?.length, 1, said);
    assert.match(said, /^Sent \d layers: [\d.]+ MiB in /m);
    assertLayers(2, traffic(LAPTOP).sent, 'the laptop sent');
    assertLayers(2, traffic('h2').received, 'h2 received');
    assert.equal(await files('h2'), '.dockerignore\nversion\n1\n');
  });

  await chapter('one changed line sends its layer, without an export', async () => {
    await laptop.edit('2');
    const since = Date.now();
    const traffic = await type(DEPLOY);
    assertLayers(0, traffic(LAPTOP).sent, 'the laptop sent');
    assertLayers(0, traffic('h2').received, 'h2 received');
    assert.equal(await exportsSince(since), 0);
    assert.equal(await laptop.type('docker ps --all --quiet'), '');
    for (const host of ['h1', 'h2']) assert.match(await files(host), /\n2\n$/);
  });

  await chapter('without a change, nothing is exported, sent or restarted', async () => {
    const [before, since] = [tasks(), Date.now()];
    assertLayers(0, (await type(DEPLOY))(LAPTOP).sent, 'the laptop sent');
    assert.doesNotMatch(said, /Sent|Copied/);
    assert.equal(await exportsSince(since), 0);
    assert.deepEqual(tasks(), before);
  });

  await chapter('links, removed files and odd names are read from the store as they are exported', async () => {
    const steps =
      'echo 1 >z; ln z a; ln -s z s; mkdir a.d; echo 2 >a.d/é; echo 3 >$(seq -s_ 60); rm -r /var/www /bin/vi';
    await laptop.type('mkdir odd; cat >odd/Dockerfile', `FROM busybox\nRUN ${steps}`);
    await laptop.type('cat >odd.yaml', 'services: {web: {build: {context: odd, network: none}}}');
    const since = Date.now();
    const plan = await laptop.type('swarm stack plan --build -c odd.yaml odd');
    assert.equal(await exportsSince(since), 0);
    const [name, tag] = /swarm\.internal\S+:([0-9a-f]{20})/.exec(plan) ?? assert.fail(plan);
    const archive = Buffer.from(await laptop.type(`docker save ${name} | base64`), 'base64');
    assert.equal(toContentTag(await computeContentDigest(Readable.from(archive))), tag);
  });

  await chapter('a Dockerfile outside the context gives the same image each time', async () => {
    const stack = 'services: {web: {build: {context: app, dockerfile: ../Outside, network: none}}}';
    await laptop.type(`printf 'FROM busybox\\nCOPY . /app' >Outside; cat >outside.yaml`, stack);
    const name = async (): Promise<string> =>
      /web:[0-9a-f]{20}/.exec(await laptop.type('swarm stack plan --build -c outside.yaml other'))?.[0] ??
      assert.fail('the plan names no image');
    assert.equal(await name(), await name());
  });

  await chapter('a new node gets the image from the cluster, once for all services', async () => {
    const traffic = await trafficDuring(lab, async () => {
      await lab.startSwarmd('h3');
      await cluster.join('h3', await cluster.token());
      await cluster.until('it runs on the new node too', () => cluster.running('shop_web').length === 3);
      await laptop.type(DEPLOY);
    });
    assertLayers(0, traffic(LAPTOP).sent, 'the laptop sent');
    assertLayers(2, traffic('h3').received, 'h3 received');
  });

  await chapter(
    'an upload that is cut in its second layer keeps the first, and nodes load it before the rest',
    async () => {
      await laptop.makeBase([FILL, FILL]);
      const rule = `tcp dport 22 quota over ${LAYER * 2} bytes reject with tcp reset`;
      await laptop.type(`nft 'add table ip cut; add chain ip cut out { type filter hook output priority 0; }'
      nft add rule ip cut out ${rule}`);
      const [before, since] = [tasks(), Date.now()];
      // The manager does not notice the cut, so its copy of the first layer may last into the second deploy.
      const inBoth = await trafficDuring(lab, async () => {
        const { code, stderr } = await laptop.try(DEPLOY);
        assert.notEqual(code, 0);
        assert.match(stderr, /the upload was interrupted after 1 of 3 layers/);
        await cluster.caughtUp();
        assert.deepEqual(tasks(), before);
        await laptop.type('nft delete table ip cut');
        assertLayers(1, (await type(DEPLOY))(LAPTOP).sent, 'the laptop sent');
      });
      for (const host of ['h2', 'h3']) {
        // If that copy has not finished, the second deploy repeats it.
        assertLayers(2, inBoth(host).received, `${host} received`, { repeated: 1 });
        const events = ['events', `--since=${since / 1000}`, `--until=${Date.now() / 1000}`, '--filter=event=untag'];
        assert.notEqual(await lab.must(host, ['docker', ...events]), '', 'a partial image has come and gone');
        assert.doesNotMatch(await lab.must(host, ['docker', 'images']), /partial|<none>/);
      }
    },
  );

  await chapter('image push sends only the layers of its own', async () => {
    await laptop.type(
      `mkdir tool; cd tool; ${FILL}; printf 'FROM base\\nCOPY data /' >Dockerfile; docker build -t tool:1 .`,
    );
    const since = Date.now();
    const traffic = await type('swarm image push tool:1');
    assert.equal(await exportsSince(since), 0);
    assert.equal(said.match(/^Copied tool:1 to h[123]$/gm)?.length, 3, said);
    assertLayers(1, traffic(LAPTOP).sent, 'the laptop sent');
    for (const host of ['h2', 'h3']) assertLayers(1, traffic(host).received, `${host} received`);
    const sum = await laptop.type('sha256sum <tool/data');
    assert.equal(
      await lab.must('h3', ['docker', 'run', '--rm', '--network=none', 'tool:1', 'sh', '-c', 'sha256sum </data']),
      sum,
    );
  });
});
