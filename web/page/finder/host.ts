import { signal } from '@preact/signals';

export const isFinding = signal(false);
