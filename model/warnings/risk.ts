/** For rules whose findings are questions or warnings, depending on what is at stake. */
import type { Question } from '../questions/question.js';
import type { Warning } from './warning.js';

export type Risk = Question | Warning;

export const selectWarnings = (risks: readonly Risk[]): Warning[] => risks.filter((risk) => typeof risk === 'string');
export const selectQuestions = (risks: readonly Risk[]): Question[] => risks.filter((risk) => typeof risk !== 'string');
