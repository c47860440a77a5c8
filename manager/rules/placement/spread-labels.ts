/** Reads the labels over which a service spreads its tasks. */
import type { Node, Placement } from '../../../proto/types.js';

export type LabelReader = (node: Node) => string;

/**
 * Returns readers for the labels of the spread preferences, in order. Preferences of another form have no effect, as in
 * swarmkit.
 */
export function createLabelReaders(placement: Placement | null): LabelReader[] {
  return (placement?.preferences ?? []).flatMap(({ spread }) => {
    const descriptor = spread?.spread_descriptor ?? '';
    const [, labelSource = '', name = ''] = /^(node|engine)\.labels\.(.+)$/i.exec(descriptor) ?? [];
    if (name === '') return [];
    if (labelSource.toLowerCase() === 'node') return [(node: Node) => node.spec.labels[name] ?? ''];
    return [(node: Node) => node.description?.engine.labels[name] ?? ''];
  });
}
