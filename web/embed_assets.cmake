# Writes OUTPUT, the definition of built_in_assets(): cmake -DSOURCE=web/ui -DBUNDLES=DIRECTORY -DOUTPUT=FILE -P embed_assets.cmake

function(embed path type file)
  file(READ ${file} bytes HEX)
  string(REGEX REPLACE "(..)" "\\\\x\\1" literal "${bytes}")
  set(rows "${rows}    {\"${path}\", \"${type}\", \"${literal}\"sv},\n" PARENT_SCOPE)
endfunction()

embed(/ "text/html; charset=utf-8" ${SOURCE}/index.html)
embed(/icon.svg "image/svg+xml" ${SOURCE}/icon.svg)
embed(/app.js "text/javascript; charset=utf-8" ${BUNDLES}/app.js)
embed(/app.css "text/css; charset=utf-8" ${BUNDLES}/app.css)

file(WRITE ${OUTPUT} "#include \"web/assets.h\"

std::vector<systole::web::Asset> systole::web::built_in_assets() {
  using namespace std::string_view_literals;
  return {
${rows}  };
}
")
