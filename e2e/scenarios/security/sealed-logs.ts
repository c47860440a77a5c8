/** The chapter of roles.e2e.ts in which tasks print a sealed value, and the role `view` looks for it in their logs. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Lab } from '../../lab/lab.js';
import { until } from '../../lab/run.js';

const VALUE = 'pl4nted-first\npl4nted-second';
/** The engine splits a line after 16 KiB, which here is inside the value. */
const PRINT = 'echo denied: $$PW; printf %16378s "" | tr " " x; echo "$$PW"';
const STACK = `
x-task: &task
  image: busybox
  environment: { PW: '\${PW}' }
  stop_grace_period: 0s
  deploy: { placement: { constraints: [node.hostname==h2] }, restart_policy: { condition: none } }
services:
  fails: { <<: *task, command: [sh, -c, '${PRINT}; exit 1'] }
  terminal: { <<: *task, tty: true, command: [sh, -c, '${PRINT}; exec sleep 100000'] }
`;

/** `read` runs a line of the shell with the role `view`. h1 is the manager, and h2 a worker. */
export async function checkSealedLogs(lab: Lab, dir: string, read: (line: string) => Promise<string>): Promise<void> {
  const file = join(dir, 'sealed.yml');
  writeFileSync(file, STACK);
  await lab.swarm('h1', ['stack', 'env', 'set', 'vault', `PW=${VALUE}`]);
  await lab.swarm('h1', ['stack', 'deploy', '--detach', '-c', file, 'vault']);
  const expectMasked = (what: string, run: () => Promise<string>): Promise<unknown> =>
    until(`${what} shows the placeholder`, async () => {
      const text = await run();
      assert.doesNotMatch(text.replaceAll(/x{100,}/g, 'x'), /pl4n|ted-/, what);
      return text.includes('denied: ${stored:PW}');
    });
  const checkLogs = async (): Promise<void> => {
    for (const service of ['vault_fails', 'vault_terminal'])
      for (const line of [`swarm logs --raw ${service}`, `docker service logs --raw ${service}`])
        await expectMasked(line, () => read(`${line} 2>&1 || true`));
  };
  await expectMasked('the timeline', () => read('swarm timeline --details vault'));
  await checkLogs();
  // The engine counts the parts of the long line, so its last two begin inside the value.
  for (const service of ['vault_fails', 'vault_terminal'])
    assert.match(await read(`swarm logs --raw --tail 2 ${service}`), /^x+\$\{stored:PW\}\s+\$\{stored:PW\}$/);
  await expectMasked('a search', () => read('swarm logs --grep denied vault_fails'));
  assert.equal(await read('swarm logs --grep pl4nted vault_fails || true'), '');

  const containers = await lab.must('h2', ['docker', 'ps', '-a', '--format={{.Names}}', '--filter=name=vault_']);
  for (const name of containers.trim().split('\n')) {
    assert.match(await lab.must('h2', ['docker', 'logs', name]), /pl4nted/, 'the engine has the value');
    for (const [host, id] of [
      ['h1', (await lab.must('h2', ['docker', 'inspect', '--format={{.Id}}', name])).trim()],
      ['h2', name],
    ] as const) {
      const socket = 'unix:///run/swarm/read-only/docker.sock';
      await expectMasked(`docker logs on ${host}`, () => lab.must(host, ['docker', '-H', socket, 'logs', id]));
    }
  }

  // A node has the values only in memory, and one of the tasks has ended.
  await lab.kill('h2', 'swarmd', 'SIGTERM');
  await lab.startSwarmd('h2');
  await checkLogs();
  await lab.swarm('h1', ['stack', 'rm', 'vault']);
}
