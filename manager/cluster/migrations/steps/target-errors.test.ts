import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RAW_ERRORS_LEVEL } from '../../../../model/features/levels.js';
import { makeBackupTarget, makeVolume } from '../../../../proto/objects.js';
import { migrateObjects } from '../testing/migrate.js';

test("migrations: stored failures lose a target's address and the raw error, and the repository keeps it", async () => {
  for (const address of ['s3:https://s3.example/hideout', 'sftp:me@host.example:/hideout', '/mnt/hideout (1)']) {
    const repository = `${address}/${'c'.repeat(25)}/data`;
    const backup_status = {
      repository,
      failure: `cannot reach ${repository}: dial tcp s3.example:443`,
      test_failure: `the node has no folder ${address}. Create it`,
      restore_failure: 'its node is down',
    };
    const history = [{ message: `volume data: ${repository} refuses access: me@host.example: denied. Check the keys` }];
    const { volumes } = await migrateObjects(
      [
        {
          action: 'create',
          kind: 'backup_target',
          object: makeBackupTarget({ id: 'v', spec: { name: 'nas', address } }),
        },
        { action: 'create', kind: 'volume', object: makeVolume({ id: 'data', name: 'data', backup_status, history }) },
      ],
      RAW_ERRORS_LEVEL,
    );
    assert.partialDeepStrictEqual(volumes.get('data'), {
      backup_status: {
        repository,
        failure: 'cannot reach the backup target nas',
        test_failure: 'the node has no folder of the backup target nas. Create it',
        restore_failure: 'its node is down',
      },
      history: [{ message: 'volume data: the backup target nas refuses access' }],
    });
  }
});
