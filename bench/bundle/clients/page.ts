export { connect } from "hawser/client";
