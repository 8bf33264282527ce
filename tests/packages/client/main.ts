import init, { check, check_design, simulate, type Limits } from 'coordinator';

await init();
const limits: Limits = { participants: 2, crashes: 1 };
const blocked: string[] = simulate('2pc-coordinator-crash').blocked;
document.querySelector('output')!.textContent = `${blocked} ${check('2pc-unilateral', limits).property}`;

export const firstLine = (source: string): number | null | undefined => check_design(source).rules[0]?.counterexample?.story[0]?.line;
export const overlaps = (source: string): boolean => check_design(source).caveats?.[0]?.kind === 'overlap';
export const statuses = (source: string): ('pass' | 'fail' | 'inconclusive' | null)[] => [check('2pc').check_status, check_design(source).check_status];

// @ts-expect-error The declarations must reject a value of the wrong type.
limits.crashes = 'many';
