// What the doctor found, and what to do about it.
export const severities = ["critical", "warning", "note"] as const;
export type Severity = (typeof severities)[number];

export interface Finding {
  readonly severity: Severity;
  /** The member it is about; undefined for the whole cluster. */
  readonly member?: string;
  readonly what: string;
  readonly advice: string;
}
