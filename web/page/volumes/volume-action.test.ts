import assert from 'node:assert/strict';
import test from 'node:test';
import type { VolumeNodeLocation } from '../../protocol/volumes.js';
import { chooseVolumeAction } from './volume-action.js';

const offer = (standing: VolumeNodeLocation['standing'], more = {}) =>
  chooseVolumeAction({
    home: { node: 'h1', standing },
    hasDriver: false,
    isMissing: false,
    lastBackupAt: 'today',
    ...more,
  });

test('offer: data that is out of reach can be restored if it has a backup, and never moved', () => {
  assert.equal(offer('up'), 'move-volume');
  for (const lost of [offer('down'), offer('removed'), offer('up', { isMissing: true })])
    assert.equal(lost, 'restore-volume');
  assert.equal(offer('down', { lastBackupAt: '' }), undefined);
});
