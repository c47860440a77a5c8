import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { generateId } from '../../../lib/id.js';
import { LAST_RELEASE } from '../../../lib/version.js';
import { encodeConsent, parseConsent } from '../../../model/questions/consent.js';
import { findLastRequestedRevision } from '../../../model/revision/stack-history.js';
import type { DeployStackRequest } from '../../../proto/gen/swarm/v1/DeployStackRequest.js';
import { getCodec } from '../../../proto/messages.js';
import { crash, report } from '../../testing/database-servers.js';
import { app } from '../../testing/shop.js';
import { VolumeCluster } from '../../testing/volume-cluster.js';
import { Deployer } from './deployer.js';
import { StackApi } from './stack-requests.js';
import { NO_TRAFFIC } from '../../testing/unused-dependencies.js';

const NAMES = ['db', 'mail', 'wiki'];

/** As after a restore of the managers, a node knows of a later volume of each service than the store. */
async function startWaitingStack(t: TestContext) {
  const cluster = await VolumeCluster.start();
  const deployer = new Deployer({
    ...cluster.options,
    ...NO_TRAFFIC,
    callNode: () => assert.fail('no node is called'),
  });
  deployer.start();
  t.after(() => deployer.stop());
  const deploy = async (consents: string[], release = 'first'): Promise<void> => {
    const request = getCodec<object, DeployStackRequest>('DeployStackRequest').canonical({
      stack: 'shop',
      id: generateId(cluster.options.random),
      follows: findLastRequestedRevision(cluster.view.stackRevisions.byStack('shop'))?.request_id ?? '',
      services: NAMES.map((name) => {
        const spec = app(name, name);
        return { spec: { ...spec, labels: { ...spec.labels, release } } };
      }),
      ...encodeConsent({ accept: consents.map(parseConsent) }),
    });
    await new StackApi(cluster.options).deploy(request);
    await cluster.settle(60_000);
  };
  const listWaiting = (): string[] => NAMES.filter((name) => cluster.shown(name) === 'pending: older_data');
  await deploy([]);
  const epoch = cluster.clock.now() + 1000;
  await report(cluster, 'h2', ...NAMES.map((service) => ({ service, volume: `later_${service}`, epoch })));
  for (const name of NAMES) await crash(cluster, name);
  await cluster.settle(60_000);
  assert.deepEqual(listWaiting(), NAMES);
  return { cluster, deploy, listWaiting };
}

test('a consent for one service does not start another on older data', async (t) => {
  const { cluster, deploy, listWaiting } = await startWaitingStack(t);
  await deploy(['older-data=db']);
  assert.deepEqual(listWaiting(), ['mail', 'wiki'], 'a deploy that changes nothing');
  const [, advised = ''] = /--accept (\S+)/.exec(cluster.task('mail').status.err) ?? [];
  await deploy([advised], 'changed');
  assert.deepEqual(listWaiting(), ['wiki'], 'a deploy that stores a revision');
  await deploy(['older-data'], 'changed again');
  assert.deepEqual(listWaiting(), []);
});

test('while a manager knows only consents for whole revisions, each waiting service needs one', async (t) => {
  const { cluster, deploy, listWaiting } = await startWaitingStack(t);
  const object = { ...cluster.view.cluster()!, feature_level: LAST_RELEASE.level };
  await cluster.change({ action: 'update', kind: 'cluster', object });
  await assert.rejects(deploy(['older-data=db'], 'changed'), { code: 'OLDER_DATA', message: /older-data=wiki@/ });
  assert.deepEqual(listWaiting(), NAMES);
  await deploy(['older-data'], 'changed');
  assert.deepEqual(listWaiting(), []);
});
