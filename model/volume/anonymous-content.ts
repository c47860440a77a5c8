/**
 * Decides what follows from the content of an anonymous volume. Nobody has said that such a volume has data, so only a
 * store holds its task. Any other would also hide the files of a new image, which the engine copies only into a new
 * volume. Pure.
 *
 * | content           | has a record | holds its task | under a new image |
 * | ----------------- | ------------ | -------------- | ----------------- |
 * | `cache`           | no           | no             | a new volume      |
 * | `snapshot`        | no           | no             | kept              |
 * | `files`           | yes          | no             | a new volume      |
 * | `store`           | yes          | yes            | kept              |
 * | `store_with_code` | yes          | yes            | a new volume      |
 *
 * A volume whose node has not reported its content counts as a store.
 */
import type { AnonymousMount } from '../../proto/gen/swarm/v1/AnonymousMount.js';
import type { AnonymousOwner } from '../../proto/gen/swarm/v1/AnonymousOwner.js';
import type { OnLoss, TaskSpec } from '../../proto/types.js';
import { isIdenticalImage } from '../image/reference.js';

export type AnonymousContent = NonNullable<AnonymousMount['content']>;
type Classified = Pick<AnonymousMount, 'content'>;

/** The least valuable first. */
export const ANONYMOUS_CONTENTS: readonly AnonymousContent[] = [
  'cache',
  'snapshot',
  'files',
  'store',
  'store_with_code',
];

export const selectMoreValuable = (a: AnonymousContent, b: AnonymousContent = a): AnonymousContent =>
  ANONYMOUS_CONTENTS.indexOf(b) > ANONYMOUS_CONTENTS.indexOf(a) ? b : a;

export const isAnonymousStore = ({ content = 'store' }: Classified): boolean =>
  content === 'store' || content === 'store_with_code';

/** Whether the volume gets a record, so that it is backed up, can be moved, and is never deleted by its node. */
export const mayBeData = (volume: Classified): boolean => volume.content === 'files' || isAnonymousStore(volume);

export const getAnonymousOnLoss = (volume: Classified): OnLoss => (isAnonymousStore(volume) ? 'inherit' : 'empty');

export const keepsUnderNewImage = ({ content = 'store' }: Classified): boolean =>
  content === 'store' || content === 'snapshot';

export const suitsImage = (owner: AnonymousOwner, { container_spec: { image } }: TaskSpec): boolean =>
  keepsUnderNewImage(owner) || owner.image === undefined || isIdenticalImage(owner.image, image);
