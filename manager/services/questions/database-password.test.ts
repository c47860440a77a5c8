import assert from 'node:assert/strict';
import test from 'node:test';
import { STACK_LABEL } from '../../../model/labels.js';
import { makeSecret, makeServiceSpec } from '../../../proto/objects.js';
import type { GrantHolder } from '../../../proto/rpc/caller.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { DeployWorld, shop } from '../../testing/deploys.js';
import { ANA } from '../../testing/follows.js';
import { findNewDatabasePasswords } from './database-password.js';

const defineDatabase = (container: object) =>
  shop('shop_db', 'postgres:15', {
    task_template: {
      container_spec: {
        mounts: [{ type: 'volume', source: 'shop_db', target: '/var/lib/postgresql/data' }],
        ...container,
      },
    },
  });

test("the role deploy gets no other stack's secret into its container, and cannot guess a password", async () => {
  const world = await DeployWorld.start();
  const before = defineDatabase({ env: ['POSTGRES_PASSWORD=open'] });
  await world.stacks.deploy(world.request([before]));
  await world.until(() => world.serving.length > 0);
  for (const stack of ['shop', 'bank']) {
    const spec = { name: `${stack}_key`, labels: { [STACK_LABEL]: stack }, data: Buffer.from(`of ${stack}\n`) };
    await world.write({ action: 'create', kind: 'secret', object: makeSecret({ id: stack, spec }) });
  }
  const tried: string[] = [];
  const callNode = ((_node: string, _name: string, { input }: { input: string }) => {
    tried.push(input);
    return Promise.resolve({ code: 0, output: '' });
  }) as CallNode;
  const countQuestions = async (stack: string, secret: string): Promise<number> => {
    const secrets = [{ secret_id: secret, secret_name: `${secret}_key`, file: { name: 'key' } }];
    const spec = makeServiceSpec(defineDatabase({ env: ['POSTGRES_PASSWORD_FILE=/run/secrets/key'], secrets }));
    const holder: GrantHolder = { id: 'ci', name: 'ci', role: 'deploy', stacks: [stack], shared: [] };
    const questions = await findNewDatabasePasswords(
      { services: [{ spec, before }], removed: [], isRollback: false, skipsBackup: false },
      { view: world.store.view, now: world.clock.now(), cluster: world.api(), call: ANA, callNode, holder },
    );
    return questions.length;
  };
  assert.deepEqual([await countQuestions('shop', 'bank'), await countQuestions('bank', 'bank'), tried], [1, 0, []]);
  assert.deepEqual([await countQuestions('shop', 'shop'), tried], [0, ['of shop']]);
});
