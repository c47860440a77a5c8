/** Selects the colour and the icon of a status. `bad` (red) is reserved for current problems. */
export type Tone = 'good' | 'busy' | 'warn' | 'bad' | 'idle';

/** A status as it is displayed: its tone, and a short label (`word`) such as "Running". */
export interface Standing {
  tone: Tone;
  word: string;
}
