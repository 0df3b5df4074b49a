package holdfast;

import org.json.JSONObject;

/** A press of a button. {@link #json} has all of its fields, unchanged. */
public final class Press {
  public final JSONObject json;
  public final String id;
  public final String buttonId;
  /** The form's entries as strings, by field id. */
  public final JSONObject values;
  public final JSONObject user;
  /** As it is now. */
  public final Message message;
  /** The message is no longer what the user saw. */
  public final boolean messageChanged;

  public Press(JSONObject json) {
    this.json = json;
    id = json.optString("id");
    buttonId = json.optString("button_id");
    values = Json.with(json.optJSONObject("values"));
    user = json.optJSONObject("user");
    message = new Message(json.optJSONObject("message"));
    messageChanged = json.optBoolean("message_changed");
  }

  @Override
  public String toString() {
    return json.toString();
  }
}
