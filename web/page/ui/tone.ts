export type Tone = 'good' | 'busy' | 'warn' | 'bad' | 'idle';

export interface Standing {
  tone: Tone;
  word: string;
}
