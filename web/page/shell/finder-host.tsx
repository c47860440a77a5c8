import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';

export const isFinding = signal(false);

export function FinderHost() {
  useEffect(() => undefined, []);
  return null;
}
