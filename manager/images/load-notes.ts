/** The entries of the timeline for images that go to a node. */
import { cut } from '../../lib/cut.js';
import { limits } from '../../lib/limits.js';
import type { ImageLoad } from '../../model/cluster-api.js';
import { builtStackOf } from '../../model/image/built.js';
import { nodeName } from '../../model/node/name.js';
import type { Note } from '../../model/timeline/types.js';
import type { StoreView } from '../store/types.js';

/** Returns one entry, since an archive may have any number of names. */
export function loadNote(view: StoreView, { images, nodeId, author }: ImageLoad): Note {
  const [name = '', ...others] = images;
  const node = view.nodes.get(nodeId);
  return {
    type: 'image.sent',
    subject: { kind: 'image', name: cut(name, limits.status_text_bytes_max) },
    stack: builtStackOf(name) ?? '',
    node: node ? nodeName(node) : nodeId,
    author,
    facts: others.length > 0 ? { others: cut(others.join(', '), limits.status_text_bytes_max) } : {},
  };
}
