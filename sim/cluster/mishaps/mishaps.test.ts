// Tier: promises
/** `swarm status` names the cause of each mishap, and the advice that it prints ends the problem. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { Shop, succeeded } from './shop.js';
import { MISHAPS } from './table.js';

const BLAMES_RELEASE = /rollback| before, |is faulty/;
/** The user confirms that a lost host is off, or that the earlier image can read the data. */
const CONSENT = /(?<=replace the data without a prompt, use )--yes|--accept earlier-image\S+/;
/** Less than the five minutes after which `status` forgets an event by itself. */
const RECOVERY = { looks: 12, every: 10_000 };

for (const [name, mishap] of Object.entries(MISHAPS)) {
  test(`mishaps: ${name}`, async (t) => {
    const { edits, strike, after = 45_000, title, isOfRelease, follow = /.*/, byHand, image = 'app:2' } = mishap;
    const shop = new Shop();
    t.after(() => shop.close());
    const status = async (): Promise<string> => {
      const { out } = await shop.attempt('swarm status');
      if (!isOfRelease) assert.doesNotMatch(out, BLAMES_RELEASE, out);
      return out;
    };
    await shop.open(edits);
    assert.match(await status(), /^All is well/);

    await strike(shop);
    await shop.pass(after);
    let screen = await status();
    const [verdict = '', problem = ''] = screen.split('\n\n');
    assert.match(problem.split('\n')[0] ?? '', title, screen);
    assert.match(verdict, /^1 problem\./, screen);

    const advice = problem.split('What to do:')[1]?.replaceAll(/\s+/g, ' ').trim();
    const [words] = follow.exec(advice ?? '') ?? assert.fail(screen);
    await byHand?.(shop);
    for (const [, line = ''] of words.matchAll(/"(swarm [^"]+)"/g)) {
      const result = await shop.attempt(line);
      const [consent] = CONSENT.exec(result.err) ?? [];
      if (consent) await shop.swarm(`${line} ${consent}`);
      else succeeded(result, line);
    }
    for (let looks = 0; !screen.startsWith('All is well') || / starts: | is being /.test(screen); looks++) {
      assert.ok(looks < RECOVERY.looks, screen);
      await shop.pass(RECOVERY.every);
      screen = await status();
    }
    shop.assertWhole(image);
  });
}

test('mishaps: the volume of a removed stack is offered only to the same program at the same path', async (t) => {
  const shop = new Shop();
  t.after(() => shop.close());
  await shop.open();
  await shop.swarm('swarm stack rm shop');
  await shop.pass(10_000);
  const isOffered = async (image: string, path: string): Promise<boolean> => {
    const others = { web: { image }, mail: { image }, search: { image } };
    const services = { db: { image, volumes: [`data:${path}`] }, ...others };
    const file = JSON.stringify({ services, volumes: { data: {} } });
    const { out, err } = await shop.attempt('swarm stack deploy --dry-run -c f --resolve-image never blog', {
      f: file,
    });
    assert.match(out + err, /blog_db/);
    return (out + err).includes('shop_data');
  };
  assert.ok(await isOffered('app:3', '/data/'));
  assert.ok(!(await isOffered('mariadb:11', '/data')));
  assert.ok(!(await isOffered('app:3', '/uploads')));
});
