/** Selects the colour and the icon of a status. `bad` (red) is reserved for current problems. */
export type StatusTone = 'good' | 'busy' | 'warn' | 'bad' | 'idle';

/** A status as it is displayed: its tone, and a short label (`word`) such as "Running". */
export interface DisplayStatus {
  tone: StatusTone;
  word: string;
}
