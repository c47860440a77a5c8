/** What the search needs of a model. */

/** `step` returns undefined if the action is not possible, and throws if it breaks a rule. */
export type Visitor<State> = (action: string, step: () => State | undefined) => void;

export interface SearchSpace<State> {
  createState(): State;
  /** Equal for equal states. */
  formatKey(state: State): string;
  listActions(state: State, visit: Visitor<State>): void;
  /** Returns the number of the managers' different states so far. */
  countStores(): number;
}
