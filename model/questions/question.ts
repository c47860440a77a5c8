/** Questions, and the errors that carry them to users. */
import { SwarmError } from '../../lib/errors.js';
import { isQuestionCode, questionErrors, type QuestionCode } from '../../lib/errors/questions.js';
import { mergeSentences } from '../../lib/merge-sentences.js';
import type { Question } from '../../proto/gen/swarm/v1/Question.js';
import {
  createObjectConsent,
  formatConsentFlags,
  isAnswered,
  isConsentCode,
  listConsents,
  narrowConsent,
  type ConsentOptions,
} from './consent.js';

export type { Question };

/**
 * `facts` tell this finding from others about the same object. They must be the same when the user repeats the change,
 * so a text with an age, a size or the tag of a new build cannot stand for them. They never contain a secret.
 */
export const createQuestion = (
  code: QuestionCode,
  objects: readonly string[],
  text: string,
  facts: readonly unknown[] = [text],
): Question => ({
  code,
  objects: [...objects],
  text,
  consents: objects.map((object) => narrowConsent(createObjectConsent(code, object), facts)),
});

/** The first sentence of a text is its finding. The others are advice, of which each is needed only once. */
function joinTexts(texts: readonly string[]): string {
  const sentences = mergeSentences(texts).map((text) => text.split(/\. (?=[A-Z])/));
  const said = new Set<string>();
  const isNew = (sentence: string): boolean => said.size < said.add(sentence).size;
  return sentences.flatMap(([finding = '', ...advice]) => [finding, ...advice.filter(isNew)]).join('. ');
}

/** Returns one question for each code. What several services have in common is said once. */
export const mergeQuestions = (questions: readonly Question[]): Question[] =>
  [...Map.groupBy(questions, ({ code }) => code)].map(([code, group]) => ({
    code,
    objects: [...new Set(group.flatMap(({ objects }) => objects))],
    text: joinTexts(group.map(({ text }) => text)),
    consents: listConsents(group),
  }));

/** Returns the question's text, and how to answer it. A manager of another release may ask what this one does not. */
export function describeQuestion(question: Question): string {
  const { code, text } = question;
  if (!isConsentCode(code)) return `${text}. This command is too old to accept that. Upgrade swarm-ts where it runs`;
  const action = isQuestionCode(code) ? questionErrors[code].action : 'go on';
  return `${text}. To ${action}, run swarm with ${formatConsentFlags([question])}`;
}

/** The error has the code of the first question, and a line for each code. */
export function createQuestionError(asked: readonly Question[]): SwarmError {
  const questions = mergeQuestions(asked);
  const code = questions[0]?.code ?? '';
  const message = questions.map(describeQuestion).join('\n');
  return new SwarmError(isQuestionCode(code) ? code : 'CALLER_TOO_OLD', message, { questions });
}

/** Throws an error with the questions that lack a consent. */
export function checkAnswered(questions: readonly Question[], consent: ConsentOptions): void {
  const open = questions.filter((question) => !isAnswered(question, consent));
  if (open.length > 0) throw createQuestionError(open);
}

export const listAskedQuestions = (error: unknown): readonly Question[] =>
  error instanceof SwarmError ? error.questions : [];
