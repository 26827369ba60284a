// scripts/package.ts bundles an imported TOML file as a string.
declare module "*.toml" {
  const text: string;
  export default text;
}
