import assert from 'node:assert/strict';
import test from 'node:test';
import { liveSwarm } from '../../testing/live-swarm.js';
import { withFiles } from '../../testing/stack-files.js';

const WEB = 'web: {image: web, attach: false, deploy: {labels: {swarm.alert-typo: "1"}}}';
const REMARK = /^(Warning|Note|Downtime|Ignoring)\b.*/gm;

test('an unchanged redeploy repeats no warning or note, but says what is new', async (t) => {
  const { run, env } = await liveSwarm(t);
  const stack = async (command: string, services: string, rest = ''): Promise<string[]> => {
    const files = withFiles({ 'compose.yaml': `name: shop\nservices: {${services}}\n${rest}` });
    const { code, out, err } = await run(`swarm stack ${command} --resolve-image never`, { ...files, env });
    assert.equal(code, 0, err);
    return (err + out).match(REMARK) ?? [];
  };
  await stack('deploy', `${WEB}, old: {image: old}`);
  const first = await stack('deploy', WEB);
  assert.match(first.join('\n'), /^Ignoring .*attach\nWarning: .*alert-typo.*\nNote: shop_old is not in the file.*$/);
  assert.deepEqual(await stack('deploy', WEB), []);
  assert.deepEqual((await stack('plan', WEB)).sort(), first.toSorted());

  const attachable = 'networks: {default: {attachable: true}}';
  assert.match((await stack('deploy', WEB, attachable)).join(), /network shop_default already exists with different/);
  assert.deepEqual(await stack('deploy', WEB, attachable), []);

  await run('swarm stack stop shop', { env });
  assert.match((await stack('deploy', WEB, attachable)).join('\n'), /^Warning: stack shop is stopped[^\n]*$/);
});
